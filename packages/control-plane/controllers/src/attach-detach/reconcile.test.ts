import { withFencing } from '@trireme/rules/nodes';
import { attachmentName, attachmentVolumeName } from '@trireme/rules/volumes';
import type { ApiObject } from '@trireme/schema';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { CSIDriver, VolumeAttachment } from '@trireme/schema/types/storage/v1';
import { expect, it } from 'vitest';
import { createView, describePlan } from '../testing/index.ts';
import { createAttachDetachController } from './reconcile.ts';

const driver = 'disks.example.com';
const volumeName = attachmentVolumeName('disk-1', driver);
const nameOn = (node: string) => attachmentName('disk-1', driver, node);
const claim: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', namespace: 'a', uid: '1' },
  spec: { volumeName: 'pvc-1' },
};
const volume = (accessMode = 'ReadWriteOnce'): PersistentVolume => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'pvc-1' },
  spec: {
    csi: { driver, volumeHandle: 'disk-1' },
    accessModes: [accessMode],
    claimRef: { namespace: 'a', name: 'data', uid: '1' },
  },
});
const pod = (name: string, nodeName?: string, metadata: object = {}, status: Pod['status'] = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'a', uid: name, ...metadata },
  spec: { nodeName, containers: [], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] },
  status,
});
const node = (
  name: string,
  status: { attached?: boolean; inUse?: boolean; ready?: boolean } = {},
  taint = '',
): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, resourceVersion: '5' },
  spec: taint ? { taints: [{ key: taint, effect: 'NoExecute' }] } : {},
  status: {
    conditions: [{ type: 'Ready', status: status.ready === false ? 'Unknown' : 'True' }],
    ...(status.attached && { volumesAttached: [{ name: volumeName, devicePath: '' }] }),
    ...(status.inUse && { volumesInUse: [volumeName] }),
  },
});
const attachment = (nodeName: string, status?: VolumeAttachment['status'], metadata = {}): VolumeAttachment => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'VolumeAttachment',
  metadata: { name: nameOn(nodeName), uid: `on-${nodeName}`, ...metadata },
  spec: { attacher: driver, nodeName, source: { persistentVolumeName: 'pvc-1' } },
  status,
});
const unattachable: CSIDriver = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'CSIDriver',
  metadata: { name: driver },
  spec: { attachRequired: false },
};
const revoking = (name: string) =>
  withFencing(
    {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: 'x', namespace: 'kube-node-lease' },
      spec: {},
    },
    { pods: [], revoked: [{ uid: 'p', volumes: [name] }] },
  );
const done = { attached: true };
const used = { attached: true, inUse: true };
const failed = { ...used, ready: false };
const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const running = { containerStatuses: [{ name: 'c', state: { running: {} } }] } as unknown as Pod['status'];

const attach = (name: string) => `create volumeattachments ${nameOn(name)}`;
const forbid = (name: string) => `patch nodes ${name} {"status":{"volumesAttached":[]}}`;
const detach = (name: string) => `delete volumeattachments ${nameOn(name)}`;
const allow = `patch nodes x {"status":{"volumesAttached":[{"name":"${volumeName}","devicePath":""}]}}`;
const attachEvent = (text: string) => `event Warning FailedAttachVolume: ${text}`;

it.each<[string, readonly ApiObject[], readonly string[]]>([
  ['attaches the volume of a scheduled pod', [pod('p', 'x'), node('x')], [attach('x')]],
  ['waits for a node', [pod('p'), node('x')], []],
  ['leaves the attachments of other programs', [node('x'), attachment('x', done, { name: 'mine' })], []],
  ['does not attach for a driver without that step', [pod('p', 'x'), node('x'), unattachable], []],
  ['does not attach for an ended pod', [pod('p', 'x', {}, { phase: 'Succeeded' }), node('x')], []],
  [
    'tells the node when the volume is attached',
    [pod('p', 'x'), node('x'), attachment('x', done)],
    [allow, 'event Normal SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "pvc-1" '],
  ],
  ['has nothing to do then', [pod('p', 'x'), node('x', used), attachment('x', done)], []],
  [
    'reports the error of a driver',
    [pod('p', 'x'), node('x'), attachment('x', { attached: false, attachError: { message: 'no slot' } })],
    [attachEvent('AttachVolume.Attach failed for volume "pvc-1" : no slot')],
  ],
  ['detaches an unused volume', [node('x', { attached: true }), attachment('x', done)], [forbid('x'), detach('x')]],
  ['keeps a volume that the node still uses', [node('x', used), attachment('x', done)], []],
  [
    'keeps it for a pod that is stopping',
    [pod('p', 'x', deleted, running), node('x', done), attachment('x', done)],
    [],
  ],
  [
    'takes the volume of a pod that has failed over',
    [node('x', failed), attachment('x', done), revoking('pvc-1')],
    [forbid('x'), detach('x')],
  ],
  ['leaves the other volumes of that node', [node('x', failed), attachment('x', done), revoking('pvc-2')], []],
  ['waits for a failed node', [node('x', failed), attachment('x', done)], []],
  [
    'takes the volume from a node that is out of service',
    [node('x', failed, 'node.kubernetes.io/out-of-service'), attachment('x', done)],
    [forbid('x'), detach('x')],
  ],
  [
    'attaches a volume to one node only',
    [pod('p', 'x'), pod('q', 'y'), node('x', used), node('y'), attachment('x', done)],
    [attachEvent('Multi-Attach error for volume "pvc-1" Volume is already used by pod(s) p')],
  ],
  [
    'does not move a volume that its old node uses',
    [pod('q', 'y'), node('x', used), node('y'), attachment('x', done)],
    [
      attachEvent(
        `Multi-Attach error for volume "pvc-1" Volume is already exclusively attached to one node and can't be attached to another`,
      ),
    ],
  ],
  [
    'moves a volume that its old node has released',
    [pod('q', 'y'), node('x', { attached: true }), node('y'), attachment('x', done)],
    [forbid('x'), detach('x')],
  ],
  ['waits silently for a detachment', [pod('q', 'y'), node('x'), node('y'), attachment('x', done, deleted)], []],
])('%s', (_, objects, expected) => {
  const view = createView([volume(), claim, ...objects]);
  expect(describePlan(createAttachDetachController().reconcile('pvc-1', view, 0))).toEqual(expected);
});

it('attaches a shared volume to all nodes', () => {
  const objects = [volume('ReadWriteMany'), claim, pod('p', 'x'), pod('q', 'y'), node('x'), node('y')];
  const plan = createAttachDetachController().reconcile('pvc-1', createView(objects), 0);
  expect(describePlan(plan)).toEqual([attach('x'), attach('y')]);
});

it('takes the volume from a failed node after six minutes, also if the node or the volume was deleted', () => {
  for (const objects of [[volume(), node('x', failed)], [volume()], [node('x', failed)]]) {
    const controller = createAttachDetachController();
    const view = createView([...objects, attachment('x', done)]);
    expect(controller.reconcile('pvc-1', view, 1000)).toEqual({ actions: [], requeueAfterMs: 360_000 });
    expect(describePlan(controller.reconcile('pvc-1', view, 361_000))).toContain(detach('x'));
  }
});

it('reports a blocked pod once, and again after a change', () => {
  const controller = createAttachDetachController();
  const reconcile = (...more: readonly ApiObject[]) =>
    describePlan(controller.reconcile('pvc-1', createView([volume(), claim, node('x', used), node('y'), ...more]), 0));
  const blocked = [pod('p', 'x'), pod('q', 'y'), attachment('x', done)];
  expect(reconcile(...blocked)).toHaveLength(1);
  expect(reconcile(...blocked)).toEqual([]);
  reconcile(pod('p', 'x'), attachment('x', done));
  expect(reconcile(...blocked)).toHaveLength(1);
});
