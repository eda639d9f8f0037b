import { withAnnotations } from '@trireme/api-machinery';
import { createCluster } from '@trireme/cluster/node';
import { isPodReady } from '@trireme/rules/pods';
import * as api from '@trireme/schema/resources';
import { labelOf, mapObjects, objectsOf } from '@trireme/what-if';
import { expect, it } from 'vitest';
import { readCluster } from '../src/host/read-cluster.ts';
import { rehearse } from '../src/host/rehearse.ts';
import { planAdoption } from '../src/plan-adoption.ts';

const manifest = `
{apiVersion: v1, kind: Secret, metadata: {name: key}, stringData: {a: b}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: gone}}
---
{apiVersion: v1, kind: Pod, metadata: {name: fine}, spec: {containers: [{name: a, image: a, envFrom: [secretRef: {name: key}]}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: stale}, spec: {containers: [{name: a, image: a, envFrom: [configMapRef: {name: gone}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, ports: [port: 81]}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: san}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, fc: {wwids: [a]}}}`;

it('only reads the old cluster, and finds each kind of trouble in a copy', async () => {
  await using real = await createCluster({ time: 'virtual', loadBalancerAddresses: ['192.0.2.7-192.0.2.9'] });
  await real.apply(manifest);
  await real.waitFor('pods', async () => (await real.client.resource(api.pods).list()).items.every(isPodReady));
  await real.client.resource(api.configmaps).delete({ namespace: 'default', name: 'gone' });
  const methods = new Set<string>();
  const request: typeof real.transport.request = (sent) => {
    methods.add(sent.method);
    return real.transport.request(sent);
  };
  const old = await real.run(readCluster({ transport: { request }, time: real.time }));
  const odd = mapObjects(old, (each) =>
    labelOf(each) === 'default/secret/key' ? withAnnotations(each, { 'a b': '' }) : each,
  );
  const plan = planAdoption(odd, {});

  expect([...methods]).toEqual(['GET']);
  expect(objectsOf(plan.objects, api.secrets).find(({ metadata }) => metadata.name === 'key')?.data).toEqual({
    a: 'Yg==',
  });
  const findings = [...plan.findings, ...(await rehearse(createCluster, plan))];
  expect(findings.map(({ effect, object, cause }) => `${effect} ${object}: ${cause}`).sort()).toEqual([
    'address default/service/web: it has 192.0.2.7, and would have 198.19.0.1',
    expect.stringContaining('different persistentvolume/san: spec.fc has no effect'),
    'pending default/pod/stale: configmap "gone" not found',
    expect.stringContaining('refused default/secret/key: Secret "key" is invalid'),
  ]);
});

it('evicts no pod of a node that the old kubelet may still run', async () => {
  await using cluster = await createCluster({ time: 'virtual' });
  const mark = (state: string) => {
    const spec = { taints: [{ key: 'gone', effect: 'NoExecute' }] };
    const body = { metadata: { annotations: { 'trireme.dev/adoption': state } }, spec };
    return cluster.client.resource(api.nodes).patch({ name: 'node-1' }, { type: 'merge', body });
  };
  const countAfter = async (state: string): Promise<number> => {
    await mark(state);
    await cluster.sleep(2000);
    return (await cluster.client.resource(api.pods).list()).items.filter(({ metadata }) => !metadata.deletionTimestamp)
      .length;
  };
  await cluster.apply(
    '{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {nodeName: node-1, containers: [{name: a, image: a}]}}',
  );
  expect([await countAfter('waiting'), await countAfter('moved')]).toEqual([1, 0]);
});
