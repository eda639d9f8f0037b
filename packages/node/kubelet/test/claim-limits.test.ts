import { pendingResizeStatus } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { container, createTestNode } from './test-node.ts';

const path = '/var/lib/kubelet/persistent-volumes/pvc-1';
const gibibyte = 2 ** 30;
const diskBytes = 100 * gibibyte;
const enforced = { 'trireme.dev/enforce-size': 'true' };

interface Case {
  readonly size?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly mountOptions?: string;
  /** The exit code of programs for quotas that do nothing. */
  readonly brokenCode?: number;
}

/** A running pod with a volume, on a file system that reports the limit of a directory's project as its size. */
async function start({ size = '1Gi', annotations = enforced, mountOptions = 'rw,prjquota', brokenCode }: Case = {}) {
  const node = await createTestNode();
  const disk = { project: '', limits: new Map<string, number>(), walks: 0, brokenCode };
  const totalBytes = (): number => disk.limits.get(disk.project) || diskBytes;
  node.files.spaceOf = async (at) => ({
    totalBytes: at === path ? totalBytes() : diskBytes,
    availableBytes: diskBytes,
    inodes: 1000,
    inodesFree: 1000,
  });
  node.programs.run = async (program, args) => {
    if (program === 'findmnt') return { code: 0, stdout: `/my\\x20disk xfs ${mountOptions}\n`, stderr: '' };
    if (disk.brokenCode !== undefined) return { code: disk.brokenCode, stdout: '', stderr: '' };
    if (program === 'find')
      return { code: 1, stdout: '', stderr: 'chattr: No such file or directory while trying to stat x\n' };
    const [, kibibytes, id = ''] = /^limit -p bhard=(\d+)k (\d+)$/.exec(args[3] ?? '') ?? [];
    if (program === 'chattr') Object.assign(disk, { project: args[1], walks: disk.walks + 1 });
    else disk.limits.set(id, Number(kibibytes) * 1024);
    return { code: 0, stdout: '', stderr: '' };
  };
  const [claims, volumes] = [node.api.resource(persistentvolumeclaims), node.api.resource(persistentvolumes)];
  const { metadata } = await claims.create({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', namespace: 'default' },
    spec: { volumeName: 'pvc-1' },
    status: { phase: 'Bound', capacity: { storage: size } },
  });
  await volumes.create({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name: 'pvc-1',
      annotations: { 'pv.kubernetes.io/provisioned-by': 'trireme.dev/local-path', ...annotations },
    },
    spec: { local: { path }, capacity: { storage: size }, claimRef: { uid: metadata.uid } },
  });
  await node.run('db', {
    volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
    containers: [container('app', { volumeMounts: [{ name: 'v', mountPath: '/data' }] })],
  });
  await node.until('db', ({ status }) => status?.phase === 'Running', 60_000, 'db runs');
  const claim = () => node.api.store.get(persistentvolumeclaims, 'default/data') as PersistentVolumeClaim;
  const change = (body: Parameters<typeof volumes.patch>[1]['body']) =>
    volumes.patch({ name: 'pvc-1' }, { type: 'merge', body } as Parameters<typeof volumes.patch>[1]);
  return { node, disk, totalBytes, claim, claims, change };
}

it.each<[string, Case, number, string]>([
  ['ProjectQuota', {}, gibibyte, 'Writes beyond 1Gi fail.'],
  ['ProjectQuota', { size: '1k' }, 65_536, 'Writes beyond 1k fail.'],
  ['NotRequested', { annotations: {} }, diskBytes, 'lacks the annotation trireme.dev/enforce-size=true'],
  ['LargerThanDisk', { size: '1Ti' }, diskBytes, 'not larger than 1Ti'],
  ['NoProjectQuotas', { mountOptions: 'rw,pqnoenforce' }, diskBytes, 'can fill /my disk (xfs) on the node node1'],
  ['QuotaFailed', { brokenCode: 127 }, diskBytes, 'Install the package xfsprogs'],
  ['QuotaFailed', { brokenCode: 0 }, diskBytes, 'the quota has no effect'],
])('starts the pod and reports %s for %o', async (reason, options, bytes, text) => {
  const { totalBytes, claim } = await start(options);
  const status = reason === 'ProjectQuota' ? 'True' : 'False';
  expect(totalBytes()).toBe(bytes);
  expect(claim().status?.conditions).toMatchObject([
    { type: 'SizeEnforced', status, reason, message: expect.stringContaining(text) },
  ]);
});

it('ends a resize only after the limit has grown, and walks through the files once', async () => {
  const { node, disk, totalBytes, claim, claims, change } = await start();
  disk.brokenCode = 1;
  await change({ spec: { capacity: { storage: '2Gi' } } });
  await claims.update(
    { ...claim(), status: pendingResizeStatus(claim(), '2026-01-01T00:00:00Z') },
    { subresource: 'status' },
  );
  await node.time.advance(70_000);
  expect([totalBytes(), claim().status?.capacity?.storage]).toEqual([gibibyte, '1Gi']);
  disk.brokenCode = undefined;
  await node.time.advance(70_000);
  expect([totalBytes(), disk.walks]).toEqual([2 * gibibyte, 1]);
  expect(claim().status).toEqual({
    phase: 'Bound',
    capacity: { storage: '2Gi' },
    conditions: [expect.objectContaining({ type: 'SizeEnforced', status: 'True' })],
  });
  const { resourceVersion } = claim().metadata;
  await node.time.advance(70_000);
  expect(claim().metadata.resourceVersion).toBe(resourceVersion);
});

it('follows the annotation while the pod runs', async () => {
  const { node, totalBytes, change } = await start({ annotations: {} });
  for (const [value, bytes] of [
    ['true', gibibyte],
    ['false', diskBytes],
  ] as const) {
    await change({ metadata: { annotations: { 'trireme.dev/enforce-size': value } } });
    await node.time.advance(70_000);
    expect(totalBytes()).toBe(bytes);
  }
});
