import { fromUtf8, utf8 } from '@trireme/base';
import { readBody } from '@trireme/ports';
import { attachmentName, attachmentVolumeName } from '@trireme/rules/volumes';
import {
  csidrivers,
  csinodes,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  serviceaccounts,
  volumeattachments,
} from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import type { CSIDriver } from '@trireme/schema/types/storage/v1';
import { expect, it } from 'vitest';
import { container, createTestNode, type TestNode } from './test-node.ts';

const driver = 'disks.example.com';
const registry = '/var/lib/kubelet/plugins_registry';
const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
const containers = [container('app', { volumeMounts: [{ name: 'v', mountPath: '/data' }] })];
const attachedVolume = attachmentVolumeName('disk-1', driver);

const settings = (node: TestNode, spec: CSIDriver['spec']) =>
  node.api
    .resource(csidrivers)
    .create({ apiVersion: 'storage.k8s.io/v1', kind: 'CSIDriver', metadata: { name: driver }, spec });

async function bind(node: TestNode, spec: PersistentVolume['spec'] = {}, status = {}): Promise<void> {
  const claim: PersistentVolumeClaim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', namespace: 'default' },
    spec: { volumeName: 'pvc-1' },
    status: { phase: 'Bound', ...status },
  };
  const { metadata } = await node.api.resource(persistentvolumeclaims).create(claim);
  const claimRef = { namespace: 'default', name: 'data', uid: metadata.uid };
  await node.api.resource(persistentvolumes).create({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1' },
    spec: {
      csi: { driver, volumeHandle: 'disk-1', fsType: 'ext4' },
      accessModes: ['ReadWriteOnce'],
      claimRef,
      ...spec,
    },
  });
}

const inUse = async (node: TestNode) =>
  (await node.api.resource(nodes).get({ name: 'node1' })).status?.volumesInUse ?? [];

async function remove(node: TestNode, name: string): Promise<void> {
  await node.api.resource(pods).delete({ name, namespace: 'default' });
  await node.time.advanceUntil(() => node.pod(name) === undefined, 60_000, `${name} is gone`);
}

it('publishes the drivers of the node', async () => {
  const node = await createTestNode();
  const csiNode = async () => (await node.api.resource(csinodes).get({ name: 'node1' })).spec.drivers;
  await node.time.advance(1500);
  expect(await csiNode()).toEqual([]);
  node.drivers.start(driver, { info: { nodeId: 'host-7', maxVolumesPerNode: 5, topology: { rack: 'b' } } });
  await node.time.advanceUntil(() => node.drivers.answers().length > 0, 5000, 'the driver got an answer');
  expect(node.drivers.answers()).toEqual([`${driver}: registered`]);
  expect(await csiNode()).toEqual([
    { name: driver, nodeID: 'host-7', topologyKeys: ['rack'], allocatable: { count: 5 } },
  ]);
  const { metadata } = await node.api.resource(nodes).get({ name: 'node1' });
  expect(metadata.labels?.rack).toBe('b');
  expect(metadata.annotations?.['csi.volume.kubernetes.io/nodeid']).toBe(`{"${driver}":"host-7"}`);
  await node.files.remove(`${registry}/${driver}-reg.sock`);
  await node.time.advance(2000);
  expect(await csiNode()).toEqual([]);
});

it('mounts an attached volume, and releases it after its last pod', async () => {
  const node = await createTestNode();
  const disks = node.drivers.start(driver, { capabilities: ['STAGE_UNSTAGE_VOLUME'] });
  await bind(node);
  await node.run('web', { volumes, containers });
  await node.time.advance(5000);
  expect([node.pod('web')?.status?.phase, await inUse(node), disks.calls]).toEqual(['Pending', [attachedVolume], []]);

  await node.api.resource(volumeattachments).create({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'VolumeAttachment',
    metadata: { name: attachmentName('disk-1', driver, 'node1') },
    spec: { attacher: driver, nodeName: 'node1', source: { persistentVolumeName: 'pvc-1' } },
    status: { attached: true, attachmentMetadata: { device: 'sdb' } },
  });
  await node.time.advance(2000);
  expect(disks.calls, 'the node does not list the volume as attached').toEqual([]);
  const body = { status: { volumesAttached: [{ name: attachedVolume, devicePath: '' }] } };
  await node.api.resource(nodes).patch({ name: 'node1' }, { type: 'merge', body }, { subresource: 'status' });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  expect(disks.calls).toEqual(['stage disk-1', 'publish disk-1']);
  expect(disks.last.stage).toMatchObject({
    publishContext: { device: 'sdb' },
    volumeCapability: { accessMode: 'SINGLE_NODE_WRITER', mount: { fsType: 'ext4' } },
  });

  await node.run('second', { volumes, containers });
  await node.until('second', ({ status }) => status?.phase === 'Running', 60_000, 'second runs');
  await remove(node, 'web');
  expect(disks.calls.slice(-1)).toEqual(['unpublish disk-1']);
  expect(await inUse(node)).toEqual([attachedVolume]);
  await remove(node, 'second');
  expect(disks.calls.slice(-2)).toEqual(['unpublish disk-1', 'unstage disk-1']);
  expect(await inUse(node)).toEqual([]);
});

it('unstages a volume once, also if the periodic clean-up finds it meanwhile', async () => {
  const node = await createTestNode();
  const disks = node.drivers.start(driver, { capabilities: ['STAGE_UNSTAGE_VOLUME'] });
  await settings(node, { attachRequired: false });
  await bind(node);
  await node.run('web', { volumes, containers });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  const slow = Promise.withResolvers<void>();
  disks.delayUnstage(slow.promise);
  await node.api.resource(pods).delete({ name: 'web', namespace: 'default' });
  await node.time.advance(60_000);
  slow.resolve();
  await node.time.advance(20_000);
  expect(disks.calls).toEqual(['stage disk-1', 'publish disk-1', 'unpublish disk-1', 'unstage disk-1']);
});

it('releases volumes after a restart in the middle of a step', async () => {
  const node = await createTestNode();
  const disks = node.drivers.start(driver, { capabilities: ['STAGE_UNSTAGE_VOLUME'] });
  await settings(node, { attachRequired: false });
  await bind(node);
  disks.fail({ publish: 'disk is broken' });
  await node.run('web', { volumes, containers });
  await node.time.advance(5000);
  expect(node.events()).toContain(
    'FailedMount: MountVolume.SetUp failed for volume "pvc-1" : rpc error: code = Internal desc = disk is broken',
  );
  await node.kubelet.stop();
  await node.api.resource(pods).delete({ name: 'web', namespace: 'default' }, { gracePeriodSeconds: 0 });
  disks.fail({});
  await node.files.appendFile(
    '/var/lib/kubelet/pods/gone/volumes/kubernetes.io~csi/x/vol_data.json',
    utf8('{"driverName":"gone","volumeHandle":"x","published":"true"}'),
  );
  const next = node.restarted();
  const starting = next.start();
  await node.time.advance(30_000);
  await starting;
  expect(disks.calls.slice(-2)).toEqual(['unpublish disk-1', 'unstage disk-1']);
  expect(await node.files.list('/var/lib/kubelet/pods'), 'a driver that is gone does not stop others').toEqual([
    'gone',
  ]);
  await next.stop();
});

it('mounts a volume that the driver creates for the pod, with facts and tokens of the pod', async () => {
  const node = await createTestNode();
  const disks = node.drivers.start(driver, { capabilities: ['STAGE_UNSTAGE_VOLUME', 'VOLUME_MOUNT_GROUP'] });
  const volume = { name: 'v', csi: { driver, volumeAttributes: { size: '1Gi' } } };
  await node.run('early', { volumes: [volume], containers });
  await node.time.advance(3000);
  expect(node.events()).toContain(
    `FailedMount: MountVolume.SetUp failed for volume "v" : kubernetes.io/csi: mounter.SetupAt failed to check volume lifecycle mode: volume mode "Ephemeral" not supported by driver ${driver} (no CSIDriver object)`,
  );
  await node.api.resource(serviceaccounts).create({
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: { name: 'default', namespace: 'default' },
  });
  await settings(node, { podInfoOnMount: true, volumeLifecycleModes: ['Ephemeral'], requiresRepublish: true });
  await node.run('web', { volumes: [volume], containers, securityContext: { fsGroup: 7 } });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  expect(disks.last.publish).toMatchObject({
    stagingTargetPath: '',
    volumeContext: { size: '1Gi', 'csi.storage.k8s.io/pod.name': 'web', 'csi.storage.k8s.io/ephemeral': 'true' },
    volumeCapability: { mount: { volumeMountGroup: '7' } },
  });
  const before = disks.calls.length;
  await node.time.advance(70_000);
  expect(disks.calls.length, 'published again').toBeGreaterThan(before);
});

it.each([
  ['None', 'ReadWriteOnce', false],
  ['ReadWriteOnceWithFSType', 'ReadWriteMany', false],
  ['File', 'ReadWriteMany', true],
] as const)('follows the fsGroupPolicy %s for a volume that is %s', async (fsGroupPolicy, mode, isGiven) => {
  const node = await createTestNode();
  node.drivers.start(driver, { capabilities: [] });
  await settings(node, { attachRequired: false, fsGroupPolicy });
  await bind(node, { accessModes: [mode] });
  const web = await node.run('web', { volumes, containers, securityContext: { fsGroup: 7 } });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  const stat = await node.files.stat(`/var/lib/kubelet/pods/${web.metadata.uid}/volumes/kubernetes.io~csi/pvc-1/mount`);
  expect(stat?.gid === 7).toBe(isGiven);
});

it('gives the files of a volume to the group of the pod, and reports its space', async () => {
  const node = await createTestNode();
  node.drivers.start(driver, { capabilities: ['GET_VOLUME_STATS'] });
  await settings(node, { attachRequired: false });
  await bind(node);
  const web = await node.run('web', { volumes, containers, securityContext: { fsGroup: 7 } });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  const stat = await node.files.stat(`/var/lib/kubelet/pods/${web.metadata.uid}/volumes/kubernetes.io~csi/pvc-1/mount`);
  expect([stat?.gid, stat?.mode]).toEqual([7, 0o2775]);
  await node.time.advance(60_000);
  const certificate = { commonName: 'kube-apiserver-kubelet-client', organizations: [], fingerprint: '' };
  const request = { method: 'GET', path: '/stats/summary', headers: {} };
  const answer = await node.kubelet.handler(request, { address: '', certificate });
  expect(fromUtf8((await readBody(answer.body, 1 << 20)) ?? new Uint8Array())).toContain(
    '"name":"v","pvcRef":{"name":"data","namespace":"default"}',
  );
});

it.each([
  ['grows the file system of a resized claim', {}, { capacity: { storage: '2Gi' } }],
  [
    'reports a file system that does not grow',
    { expand: 'no space' },
    {
      capacity: { storage: '1Gi' },
      conditions: [{ type: 'NodeResizeError', message: expect.stringContaining('no space') }],
    },
  ],
])('%s', async (_, failures, expected) => {
  const node = await createTestNode();
  node.drivers.start(driver, { capabilities: ['EXPAND_VOLUME'] }).fail(failures);
  await settings(node, { attachRequired: false });
  const pending = { allocatedResourceStatuses: { storage: 'NodeResizePending' } };
  await bind(node, { capacity: { storage: '2Gi' } }, { capacity: { storage: '1Gi' }, ...pending });
  await node.run('web', { volumes, containers });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  const { status } = await node.api.resource(persistentvolumeclaims).get({ name: 'data', namespace: 'default' });
  expect(status).toMatchObject(expected);
  expect(status?.allocatedResourceStatuses).toEqual(
    'expand' in failures ? pending.allocatedResourceStatuses : undefined,
  );
});

it('gives a raw volume to the container as a device', async () => {
  const created: unknown[] = [];
  const node = await createTestNode(undefined, {}, (runtime) => {
    const { createContainer } = runtime;
    runtime.createContainer = (id, config, sandbox) => {
      created.push(config.devices);
      return createContainer(id, config, sandbox);
    };
  });
  const disks = node.drivers.start(driver);
  await settings(node, { attachRequired: false });
  await bind(node, { volumeMode: 'Block' });
  const web = await node.run('web', {
    volumes,
    containers: [container('app', { volumeDevices: [{ name: 'v', devicePath: '/dev/data' }] })],
  });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  expect(disks.last.publish?.volumeCapability).toEqual({ accessMode: 'SINGLE_NODE_WRITER' });
  const hostPath = `/var/lib/kubelet/pods/${web.metadata.uid}/volumes/kubernetes.io~csi/pvc-1/mount`;
  expect(created).toEqual([[{ hostPath, containerPath: '/dev/data', permissions: 'mrw' }]]);
});

it('releases a volume that its driver has deleted already', async () => {
  const node = await createTestNode();
  await settings(node, { attachRequired: false });
  const disks = node.drivers.start(driver, { capabilities: ['STAGE_UNSTAGE_VOLUME'] });
  await bind(node);
  await node.run('db', { volumes, containers });
  await node.until('db', ({ status }) => status?.phase === 'Running', 60_000, 'db runs');
  disks.fail({ unpublish: 'NotFound', unstage: 'NotFound' });
  await remove(node, 'db');
  await node.time.advance(30_000);
  expect(await node.files.mountsBelow('/var/lib/kubelet')).toEqual([]);
  expect(await node.files.list(`/var/lib/kubelet/plugins/kubernetes.io/csi/${driver}`)).toEqual([]);
});
