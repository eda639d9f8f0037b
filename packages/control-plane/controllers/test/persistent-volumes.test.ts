import { createCluster } from '@trireme/cluster/node';
import { persistentvolumeclaims, persistentvolumes, pods, volumeattributesclasses } from '@trireme/schema/resources';
import { expect, it } from 'vitest';

const manifest = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
---
apiVersion: v1
kind: Pod
metadata: { name: db }
spec:
  terminationGracePeriodSeconds: 0
  containers: [{ name: db, image: example/db:1, volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes:
    - { name: data, persistentVolumeClaim: { claimName: data } }
    - name: scratch
      ephemeral:
        volumeClaimTemplate:
          spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`;

it('provisions, binds, resizes and deletes volumes without any set-up', async () => {
  await using cluster = await createCluster({ members: 1, nodes: 1, time: 'virtual' });
  const namespace = 'default';
  const claims = cluster.client.resource(persistentvolumeclaims);
  const volumes = cluster.client.resource(persistentvolumes);
  await cluster.apply(manifest);
  const isRunning = async () =>
    (await cluster.client.resource(pods).get({ name: 'db', namespace })).status?.phase === 'Running';
  await cluster.waitFor('the pod', isRunning);
  const claim = await claims.get({ name: 'data', namespace });
  expect(claim).toMatchObject({ spec: { storageClassName: 'standard' }, status: { phase: 'Bound' } });
  expect((await volumes.list()).items).toHaveLength(2);

  const body = { spec: { resources: { requests: { storage: '2Gi' } } } };
  await claims.patch({ name: 'data', namespace }, { type: 'merge', body });
  const sizeOf = async () => (await claims.get({ name: 'data', namespace })).status?.capacity?.storage;
  await cluster.waitFor('the larger size', async () => (await sizeOf()) === '2Gi');

  await cluster.client.resource(pods).delete({ name: 'db', namespace });
  await cluster.waitFor('the end of the ephemeral volume', async () => (await volumes.list()).items.length === 1);
  expect((await claims.get({ name: 'data', namespace })).status?.phase).toBe('Bound');
  await claims.delete({ name: 'data', namespace });
  await cluster.waitFor('the deletion of the volume', async () => (await volumes.list()).items.length === 0);
});

const tiers = `
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: { name: silver }
driverName: example.com
parameters: { iops: "100" }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: data }
spec:
  accessModes: [ReadWriteOnce]
  capacity: { storage: 1Gi }
  csi: { driver: example.com, volumeHandle: data }
  volumeAttributesClassName: silver
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
  storageClassName: ""
  volumeAttributesClassName: silver
`;

it('keeps a claim bound and its former attributes class until the driver has modified the volume', async () => {
  await using cluster = await createCluster({ members: 1, nodes: 0, time: 'virtual' });
  const target = { name: 'data', namespace: 'default' };
  const claims = cluster.client.resource(persistentvolumeclaims);
  const classes = cluster.client.resource(volumeattributesclasses);
  await cluster.apply(tiers);
  await cluster.waitFor('the binding', async () => (await claims.get(target)).status?.phase === 'Bound');

  const toGold = { type: 'merge', body: { spec: { volumeAttributesClassName: 'gold' } } } as const;
  await claims.patch(target, toGold);
  await classes.delete({ name: 'silver' });
  // The remaining writes are those of an external-resizer.
  await cluster.client.resource(persistentvolumes).patch({ name: 'data' }, toGold);
  await cluster.sleep(2000);
  expect((await claims.get(target)).status).toMatchObject({
    phase: 'Bound',
    currentVolumeAttributesClassName: 'silver',
  });
  expect((await classes.list()).items).toHaveLength(1);

  const body = { status: { currentVolumeAttributesClassName: 'gold' } };
  await claims.patch(target, { type: 'merge', body }, { subresource: 'status' });
  await cluster.waitFor('the deletion of the class', async () => (await classes.list()).items.length === 0);
});

it('tells since when no pod uses a claim', async () => {
  await using cluster = await createCluster({ time: 'virtual' });
  const target = (name: string) => ({ name, namespace: 'default' });
  const unusedIs = (wanted: string) =>
    cluster.waitFor(`Unused=${wanted}`, async () => {
      const { status } = await cluster.client.resource(persistentvolumeclaims).get(target('data'));
      return status?.conditions?.find(({ type, status: value }) => type === 'Unused' && value === wanted);
    });
  await cluster.apply(manifest);
  const used = await unusedIs('False');
  await cluster.sleep(60_000);
  await cluster.client.resource(pods).delete(target('db'));
  const unused = await unusedIs('True');
  expect(Date.parse(unused.lastTransitionTime ?? '') - Date.parse(used.lastTransitionTime ?? '')).toBeGreaterThan(
    59_000,
  );
});
