import { utf8 } from '@trireme/base';
import { persistentvolumeclaims, persistentvolumes, pods } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { container, createTestNode, type TestNode } from './test-node.ts';

const path = '/var/lib/kubelet/persistent-volumes/pvc-1';
const claim: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', namespace: 'default' },
  spec: { volumeName: 'pvc-1' },
  status: { phase: 'Pending' },
};
const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
const containers = [container('app', { volumeMounts: [{ name: 'v', mountPath: '/data' }] })];

async function bind(node: TestNode, spec: PersistentVolume['spec'] = {}, annotations = {}): Promise<void> {
  const { metadata } = await node.api.resource(persistentvolumeclaims).create({ ...claim, status: { phase: 'Bound' } });
  const claimRef = { namespace: 'default', name: 'data', uid: metadata.uid };
  await node.api.resource(persistentvolumes).create({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1', annotations },
    spec: { local: { path }, claimRef, ...spec },
  });
}

const provisioned = { 'pv.kubernetes.io/provisioned-by': 'trireme.dev/local-path' };

it('waits until the claim is bound, and keeps the data after the pod', async () => {
  const node = await createTestNode();
  await node.run('web', { volumes, containers });
  await node.time.advance(3000);
  expect(node.pod('web')?.status?.phase).toBe('Pending');
  const prefix =
    'FailedMount: Unable to attach or mount volumes: unmounted volumes=[v], unattached volumes=[], failed to process volumes=[v]: error processing PVC default/data: ';
  expect(node.events()).toContain(
    `${prefix}failed to fetch PVC from API server: persistentvolumeclaims "data" not found`,
  );
  await bind(node, {}, provisioned);
  await node.until('web', ({ status }) => status?.phase === 'Running', 120_000, 'web runs');
  expect((await node.files.stat(path))?.mode).toBe(0o777);

  await node.files.writeFile(`${path}/file`, utf8('kept'));
  await node.api.resource(pods).delete({ name: 'web', namespace: 'default' });
  await node.time.advanceUntil(() => node.pod('web') === undefined, 60_000, 'web is gone');
  await node.time.advance(15_000);
  expect(await node.files.list('/var/lib/kubelet/pods')).toEqual([]);
  expect(node.files.text(`${path}/file`)).toBe('kept');
});

it('mounts a local volume once by its name, in place of the link of 0.2, and removes no file below the mount point', async () => {
  const node = await createTestNode();
  const twice = [...volumes, { name: 'pvc-1', persistentVolumeClaim: { claimName: 'data' } }];
  const { metadata } = await node.run('web', { volumes: twice, containers });
  const root = `/var/lib/kubelet/pods/${metadata.uid}/volumes`;
  await node.files.symlink(path, `${root}/kubernetes.io~persistent-claim/pvc-1`);
  await bind(node, {}, provisioned);
  await node.until('web', ({ status }) => status?.phase === 'Running', 120_000, 'web runs');
  const target = `${root}/kubernetes.io~local-volume/pvc-1`;
  expect(node.files.mounts()).toEqual([target]);
  expect(node.files.paths().filter((each) => each.startsWith(root) && each.endsWith('/pvc-1'))).toEqual([target]);

  // The file is still there after the unmount, as if that had no effect.
  await node.files.writeFile(`${target}/file`, utf8('kept'));
  await node.api.resource(pods).delete({ name: 'web', namespace: 'default' });
  await node.time.advance(120_000);
  expect([node.pod('web')?.metadata.name, node.files.text(`${target}/file`)]).toEqual(['web', 'kept']);
  await node.files.remove(`${target}/file`);
  await node.time.advanceUntil(() => node.pod('web') === undefined, 600_000, 'web is gone');
});

it.each<[string, PersistentVolume['spec'], string]>([
  ['a missing directory', {}, `MountVolume.SetUp failed for volume "pvc-1" : path "${path}" does not exist`],
  [
    'a volume of another node',
    {
      nodeAffinity: {
        required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'In', values: ['x'] }] }] },
      },
    },
    'MountVolume.NodeAffinity check failed for volume "pvc-1" : no matching NodeSelectorTerms',
  ],
])('does not mount %s', async (_, spec, message) => {
  const node = await createTestNode();
  await bind(node, spec);
  await node.run('web', { volumes, containers });
  await node.time.advance(3000);
  expect(node.events()).toContain(`FailedMount: ${message}`);
});

it('gives an existing directory to the group of the pod', async () => {
  const node = await createTestNode();
  await node.files.writeFile(`${path}/old/file`, utf8('x'), { mode: 0o600 });
  await bind(node);
  await node.run('web', { volumes, containers, securityContext: { fsGroup: 7 } });
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  const access = async (name: string) => {
    const stat = await node.files.stat(`${path}${name}`);
    return [stat?.gid, stat?.mode];
  };
  expect([await access(''), await access('/old'), await access('/old/file')]).toEqual([
    [7, 0o2775],
    [7, 0o2775],
    [7, 0o660],
  ]);
});

it('creates no empty directory while a volume cannot be restored, and starts other pods', async () => {
  let isAway = true;
  const node: TestNode = await createTestNode(undefined, {
    async restoreVolume(name) {
      if (isAway) throw new Error(`no copy of ${name} yet`);
      await node.files.writeFile(`${path}/file`, utf8('restored'));
    },
  });
  await bind(node, {}, provisioned);
  await node.run('db', { volumes, containers });
  await node.run('web', {});
  await node.until('web', ({ status }) => status?.phase === 'Running', 60_000, 'web runs');
  await node.time.advance(30_000);
  expect([node.pod('db')?.status?.phase, await node.files.stat(path)]).toEqual(['Pending', undefined]);
  expect(node.events()).toContain('FailedMount: MountVolume.SetUp failed for volume "pvc-1" : no copy of pvc-1 yet');
  isAway = false;
  await node.until('db', ({ status }) => status?.phase === 'Running', 120_000, 'db runs');
  expect(node.files.text(`${path}/file`)).toBe('restored');
});
