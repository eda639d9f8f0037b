import { type BuiltInStorage, sleep } from '@trireme/ports';
import { fencingAnnotation, fencingOf, nodeLeaseNamespace, withFencing } from '@trireme/rules/nodes';
import { leases, pods } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { container, createTestNode } from './test-node.ts';

const leaseName = { name: 'node1', namespace: nodeLeaseNamespace };
const podName = { name: 'db-0', namespace: 'default' };

/** A node with a marked pod and an ordinary one. Only the renewals of its Lease go through `link`. */
async function fencedNode() {
  const link = { isCut: false, answerMs: 0 };
  const mounts: string[] = [];
  const builtInStorage = { name: 'replicated', exclusiveMounts: (): readonly string[] => mounts } as BuiltInStorage;
  const node = await createTestNode(undefined, { builtInStorage }, (_, api, time) => {
    const { resource } = api;
    api.resource = (ref) => {
      const client = resource(ref);
      const update: typeof client.update = async (object, options) => {
        // The test's own writes have no options.
        if (link.isCut && options) throw new Error('cut off');
        const answer = await client.update(object, options);
        if (link.answerMs > 0) {
          link.isCut = true;
          await sleep(time, link.answerMs);
        }
        return answer;
      };
      return ref.resource === 'leases' ? { ...client, update } : client;
    };
  });
  const { api, runtime, time } = node;
  const create = (name: string) =>
    api.resource(pods).create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...podName, name, annotations: { [fencingAnnotation]: 'always' } },
      spec: { nodeName: 'node1', containers: [container(name)] },
    });
  const { uid = '' } = (await create('db-0')).metadata;
  await node.run('web', { containers: [container('web')] });
  const lease = () => api.resource(leases).get(leaseName);
  const runningAfter = async (ms: number) => {
    await time.advance(ms);
    return (await runtime.listContainers()).flatMap(({ name, state }) => (state === 'running' ? name : [])).sort();
  };
  const revoke = async () =>
    api.resource(leases).update(withFencing(await lease(), { pods: [uid], revoked: [{ uid, volumes: [] }] }));
  const unmark = () => api.resource(pods).patch(podName, { type: 'merge', body: { metadata: { annotations: null } } });
  expect(await runningAfter(1000)).toEqual(['db-0', 'web']);
  expect(fencingOf(await lease())?.pods).toEqual([uid]);
  return { ...node, link, uid, mounts, create, lease, runningAfter, revoke, unmark };
}

it('stops marked pods 40 s after it sent the last renewal, and starts them after the next one', async () => {
  const { link, time, runningAfter, create } = await fencedNode();
  link.answerMs = 8000;
  await time.advanceUntil(() => link.isCut, 20_000, 'a renewal');
  await create('db-1');
  expect(await runningAfter(39_900)).toEqual(['db-0', 'web']);
  expect(await runningAfter(200)).toEqual(['web']);
  expect(await runningAfter(60_000)).toEqual(['web']);
  Object.assign(link, { isCut: false, answerMs: 0 });
  expect(await runningAfter(3000)).toEqual(['db-0', 'db-1', 'web']);
});

it.each([
  ['its volume freezes', 18_000],
  ['the kubelet ends', 25_000],
])('runs a pod with a replicated volume beyond the Lease, until %s', async (end, limitMs) => {
  const { link, uid, mounts, kubelet, create, runningAfter } = await fencedNode();
  await create('db-1');
  mounts.push(`/var/lib/kubelet/pods/${uid}/volumes/kubernetes.io~csi/data/mount`);
  expect(await runningAfter(2000)).toEqual(['db-0', 'db-1', 'web']);
  link.isCut = true;
  expect(await runningAfter(120_000)).toEqual(['db-0', 'web']);
  if (end === 'its volume freezes') mounts.pop();
  else await kubelet.stop();
  expect(await runningAfter(limitMs)).toEqual(['web']);
});

it('keeps pods running through a restart of the kubelet', async () => {
  const node = await fencedNode();
  await node.kubelet.stop();
  await node.time.advance(30_000);
  void node.restarted().start();
  expect(await node.runningAfter(60_000)).toEqual(['db-0', 'web']);
  expect(await node.runtime.listContainers()).toHaveLength(2);
});

it.each(['reconnects', 'restarts', 'finds no Lease'])('never starts a revoked pod when the kubelet %s', async (way) => {
  const node = await fencedNode();
  if (way === 'restarts') await node.kubelet.stop();
  node.link.isCut = true;
  await node.unmark();
  expect(await node.runningAfter(49_100)).toEqual(['web']);
  await node.revoke();
  if (way === 'finds no Lease') await node.api.resource(leases).delete(leaseName);
  if (way === 'restarts') void node.restarted().start();
  await node.time.advance(5000);
  node.link.isCut = false;
  await node.until('db-0', ({ status }) => status?.reason === 'Failover', 20_000, 'the end of the pod');
  expect(await node.runtime.listContainers()).toHaveLength(2);
  await node.api.resource(pods).delete(podName, { gracePeriodSeconds: 0 });
  await node.time.advance(15_000);
  expect(fencingOf(await node.lease())).toEqual({ pods: [], revoked: [] });
});

it('releases a pod without a mark at the next renewal', async () => {
  const { link, time, unmark, runningAfter } = await fencedNode();
  await unmark();
  await time.advance(11_000);
  link.isCut = true;
  expect(await runningAfter(60_000)).toEqual(['db-0', 'web']);
});
