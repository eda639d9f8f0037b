import { replicatedDriver } from '@trireme/rules/volumes';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { isWantedElsewhere, volumesOfNode } from './node-volumes.ts';

const volume = (uid: string, node: string, provisioner = 'trireme.dev/local-path') =>
  ({
    metadata: { name: `pvc-${uid}`, annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
    spec: {
      claimRef: { uid },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] },
          ],
        },
      },
    },
  }) as unknown as PersistentVolume;
const claim = (uid: string, volumeName: string | undefined, annotations = {}) =>
  ({ metadata: { namespace: 'shop', name: uid, uid, annotations }, spec: { volumeName } }) as PersistentVolumeClaim;
const copies = [
  { node: 'a', id: 1 },
  { node: 'b', id: 2, state: { isPrimary: true } },
];
const record = JSON.stringify({ port: 17_000, serial: 1, revision: 1, phase: 'ready', copies, retired: [] });
const replicated = (volumeMode: string) =>
  ({
    metadata: { name: 'pvc-db', annotations: { 'trireme.dev/replicas': record } },
    spec: { volumeMode, csi: { driver: replicatedDriver }, claimRef: { uid: 'db' } },
  }) as unknown as PersistentVolume;
const toA = { 'trireme.dev/restore-on-node': 'a' };

it("gives a node its own volumes and those that are restored there, and never another claim's", () => {
  const volumes = [
    volume('own', 'a'),
    volume('far', 'b'),
    volume('moving', 'b'),
    volume('csi', 'a', 'csi.example.com'),
  ];
  const claims = [
    ...['own', 'far', 'csi'].map((uid) => claim(uid, `pvc-${uid}`)),
    claim('moving', 'pvc-moving', toA),
    claim('new', undefined, toA),
    claim('mistaken', 'pvc-own', toA),
  ];
  expect(volumesOfNode({ name: 'a' }, volumes, claims)).toEqual(
    ['own', 'moving', 'new'].map((uid) => ({ name: `pvc-${uid}`, claim: `shop/${uid}` })),
  );
});

it('gives a node nothing for the host name of another in its labels', () => {
  const impostor = { name: 'b', labels: { 'kubernetes.io/hostname': 'a' } };
  expect(volumesOfNode(impostor, [volume('own', 'a')], [claim('own', 'pvc-own')])).toEqual([]);
});

it('names the copy with the first data of an undeleted claim', () => {
  const claims = [claim('own', 'pvc-own', { 'trireme.dev/restore-from': '4f1c' })];
  expect(volumesOfNode({ name: 'a' }, [volume('own', 'a')], claims)[0]?.restoreFrom).toBe('4f1c');
});

it('gives a replicated file system to the node that uses it, and a block device to none', () => {
  const listed = (name: string, mode: string) =>
    volumesOfNode({ name }, [replicated(mode)], [claim('db', 'pvc-db', toA)]);
  expect(listed('b', 'Filesystem')).toEqual([{ name: 'pvc-db', claim: 'shop/db', isReplicated: true }]);
  expect([listed('a', 'Filesystem'), listed('b', 'Block')]).toEqual([[], []]);
});

it.each([
  [[undefined], false],
  [['a', 'b'], false],
  [['b'], true],
])('with pods on %j, the backup on a gives way: %s', (places, expected) => {
  const volumes = [{ persistentVolumeClaim: { claimName: 'db' } }];
  const pods = places.map(
    (nodeName) => ({ metadata: { namespace: 'shop' }, spec: { nodeName, volumes } }) as unknown as Pod,
  );
  expect(isWantedElsewhere('a', 'shop/db', pods)).toBe(expected);
});

it('lets a node restore a volume that is not named after its claim', () => {
  const far = volume('db', 'b');
  const moved = { ...far, metadata: { ...far.metadata, name: 'pvc-moved' } };
  const claims = [claim('db', 'pvc-moved', toA), claim('mistaken', 'pvc-moved', toA)];
  expect(volumesOfNode({ name: 'a' }, [moved], claims)).toEqual([{ name: 'pvc-moved', claim: 'shop/db' }]);
});
