import { createCluster } from '@trireme/cluster/node';
import { nodes, pods, volumeattachments } from '@trireme/schema/resources';
import { expect, it } from 'vitest';

const statefulSet = (name: string, failover: boolean, claims = '') => `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${name}, annotations: { trireme.dev/failover: "${failover}" } }
spec:
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: ${name}, image: example/db:1 }] }
  volumeClaimTemplates: [${claims}]
`;
const claim =
  '{ metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }';

it('moves pods with failover from a node without a kubelet, after their end there', async () => {
  await using cluster = await createCluster({ time: 'virtual' });
  const running = async (position: number) => {
    const containers = (await cluster.nodes[position]?.runtime.listContainers()) ?? [];
    return containers.flatMap(({ name, state }) => (state === 'running' ? name : [])).sort();
  };
  await cluster.apply(
    [statefulSet('moves', true), statefulSet('plain', false), statefulSet('local', true, claim)].join('---'),
  );
  await cluster.sleep(5000);
  await cluster.addNode();
  await cluster.sleep(10_000);
  expect(await running(0)).toEqual(['local', 'moves', 'plain']);

  await cluster.nodes[0]?.stop();
  await cluster.waitFor('the end of the pod', async () => (await running(0)).length < 3, { timeoutMs: 50_000 });
  expect(await running(1)).toEqual([]);
  await cluster.sleep(6000);
  expect(await running(1)).toEqual(['moves']);

  await cluster.nodes[0]?.start();
  await cluster.sleep(5000);
  expect([await running(0), await running(1)]).toEqual([['local', 'plain'], ['moves']]);
});

const deployment = (name: string, failover: boolean, source?: string) => `
apiVersion: v1
kind: PersistentVolume
metadata: { name: ${name} }
spec: { accessModes: [ReadWriteOnce], capacity: { storage: 1Gi }, ${source ?? 'hostPath: { path: /unused }'} }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${name} }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } }, storageClassName: "", volumeName: ${name} }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name}, annotations: { trireme.dev/failover: "${failover}" } }
spec:
  strategy: { type: Recreate }
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      containers: [{ name: ${name}, image: example/db:1 }]
      volumes: [${source ? `{ name: data, persistentVolumeClaim: { claimName: ${name} } }` : ''}]
`;

it('moves the pod of a Deployment and its ReadWriteOnce volume', async () => {
  await using cluster = await createCluster({ time: 'virtual' });
  const places = async () => {
    const { items } = await cluster.client.resource(pods).list({ namespace: 'default' });
    return items.map(({ metadata, spec }) => `${metadata.labels?.app} ${spec.nodeName}`).sort();
  };
  const attachedTo = async () =>
    (await cluster.client.resource(volumeattachments).list()).items.map(({ spec }) => spec.nodeName);
  const running = async (position: number) => {
    const containers = (await cluster.nodes[position]?.runtime.listContainers()) ?? [];
    return containers.flatMap(({ name, state }) => (state === 'running' ? name : [])).sort();
  };
  await cluster.addNode();
  const cordon = (isOn: boolean) =>
    `{ apiVersion: v1, kind: Node, metadata: { name: node-2 }, spec: { unschedulable: ${isOn} } }`;
  await cluster.apply(cordon(true));
  await cluster.apply(
    [
      deployment('disk', true, 'csi: { driver: example.com, volumeHandle: data }'),
      deployment('later', false),
      deployment('local', true, 'hostPath: { path: /data }'),
      deployment('undone', true),
    ].join('---'),
  );
  await cluster.sleep(10_000);
  await cluster.apply([deployment('later', true), deployment('undone', false), cordon(false)].join('---\n'));
  await cluster.sleep(15_000);
  expect(await attachedTo()).toEqual(['node-1']);
  expect(await running(0)).toEqual(expect.arrayContaining(['later', 'local', 'undone']));

  await cluster.nodes[0]?.stop();
  // Simulated nodes have no CSI driver. A real kubelet leaves this status behind, which keeps the volume attached.
  const body = { status: { volumesInUse: ['kubernetes.io/csi/example.com^data'] } };
  await cluster.client.resource(nodes).patch({ name: 'node-1' }, { type: 'merge', body }, { subresource: 'status' });
  await cluster.waitFor('the end of the pod', async () => !(await running(0)).includes('later'), { timeoutMs: 50_000 });
  expect([await running(1), await attachedTo()]).toEqual([[], ['node-1']]);
  await cluster.sleep(10_000);
  expect(await places()).toEqual(['disk node-2', 'later node-2', 'local node-1', 'undone node-1']);
  expect(await attachedTo()).toEqual(['node-2']);
  expect(await running(1)).toContain('later');
  expect(await running(0)).toEqual(['local', 'undone']);
});
