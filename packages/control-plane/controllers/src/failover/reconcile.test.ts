import { type Fencing, fencingAnnotation, withFencing } from '@trireme/rules/nodes';
import type { ApiObject } from '@trireme/schema';
import { expect, it } from 'vitest';
import { createView, describePlan } from '../testing/index.ts';
import { createFailoverController } from './reconcile.ts';

const object = (apiVersion: string, kind: string, metadata: ApiObject['metadata'], rest: object = {}): ApiObject => ({
  apiVersion,
  kind,
  metadata: { uid: metadata.name, resourceVersion: '7', ...metadata },
  ...rest,
});
const set = (value: string) =>
  object('apps/v1', 'StatefulSet', { name: 'db', namespace: 'a', annotations: { 'trireme.dev/failover': value } });
const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'db', controller: true }];
const pod = (mark: string) =>
  object(
    'v1',
    'Pod',
    { name: 'db-0', namespace: 'a', ownerReferences, annotations: { [fencingAnnotation]: mark } },
    { spec: { nodeName: 'x', volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] } },
  );
const node = (name: string, status: string) =>
  object('v1', 'Node', { name }, { status: { conditions: [{ type: 'Ready', status }] } });
const volume = (spec: object) => object('v1', 'PersistentVolume', { name: 'disk' }, { spec });
const lease = (fencing: Partial<Fencing> = {}, renewTime = 'first') =>
  withFencing(
    {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: 'x', namespace: 'kube-node-lease', resourceVersion: '9' },
      spec: { renewTime },
    },
    { pods: ['db-0'], revoked: [], ...fencing },
  );
const usual = {
  set: set('true'),
  pod: pod('added'),
  own: node('x', 'Unknown'),
  other: node('y', 'True'),
  claim: object('v1', 'PersistentVolumeClaim', { name: 'data', namespace: 'a' }, { spec: { volumeName: 'disk' } }),
  volume: volume({ csi: {} }),
  lease: lease(),
};
const viewOf = (changes: Partial<typeof usual> = {}) => createView(Object.values({ ...usual, ...changes }));

const deletion = [
  'delete pods db-0',
  'event Warning Failover: Deleted pod db-0: node x did not renew its lease for 55 s',
];
const failover = ['update leases x', ...deletion];
const mark = (value: string) => `patch pods db-0 {"metadata":{"annotations":{"trireme.dev/fencing":${value}}}}`;
const stays = [
  mark('null'),
  'event Warning NoFailover: Pod db-0 stays on node x: no other node can take over its volumes',
];
const elsewhere = { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'Exists' }] }] } };

it.each<[string, Partial<typeof usual>, readonly string[]]>([
  ['revokes and deletes a listed pod', {}, failover],
  ['moves a pod that its node never started', { pod: pod('always'), lease: lease({ pods: [] }) }, failover],
  ['leaves a pod whose node has not seen the mark', { lease: lease({ pods: [] }) }, []],
  [
    'leaves the pods of a kubelet that does not fence',
    { pod: pod('always'), lease: { ...lease(), spec: { renewTime: 'later' } } },
    [],
  ],
  ['completes the work of another leader', { lease: lease({ revoked: [{ uid: 'db-0', volumes: [] }] }) }, deletion],
  ['waits for another ready node', { other: node('y', 'Unknown') }, []],
  ['waits while the node counts as ready', { own: node('x', 'True') }, []],
  ['marks a running pod', { pod: pod('') }, [mark('"added"')]],
  ['removes the mark with the annotation', { set: set('false') }, [mark('null')]],
  ['leaves a pod with a directory of its node', { volume: volume({ hostPath: {} }) }, stays],
  ['leaves a pod whose volume no other node reaches', { volume: volume({ csi: {}, nodeAffinity: elsewhere }) }, stays],
])('%s', (_, changes, expected) => {
  const controller = createFailoverController();
  controller.reconcile('a/db-0', viewOf(changes), 0, 0);
  expect(describePlan(controller.reconcile('a/db-0', viewOf(changes), 0, 55_000))).toEqual(expected);
});

it('counts on the monotonic clock from its first sight of a renewal, and guards its writes', () => {
  const { reconcile } = createFailoverController();
  expect(reconcile('a/db-0', viewOf(), 0, 100_000)).toEqual({ actions: [], requeueAfterMs: 55_000 });
  expect(reconcile('a/db-0', viewOf(), 1e9, 154_999)).toEqual({ actions: [], requeueAfterMs: 1 });
  const renewed = viewOf({ lease: lease({}, 'second') });
  expect(reconcile('a/db-0', renewed, 0, 155_000)).toEqual({ actions: [], requeueAfterMs: 55_000 });
  expect(reconcile('a/db-0', renewed, 0, 210_000).actions.slice(0, 2)).toMatchObject([
    { object: lease({ revoked: [{ uid: 'db-0', volumes: ['disk'] }] }, 'second') },
    { target: { uid: 'db-0', resourceVersion: '7' }, gracePeriodSeconds: 0 },
  ]);
});
