import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { startPathDriver } from '@trireme/adapter-csi/testing';
import { eventually, run, waitLimit } from '@trireme/programs';
import type { Node } from '@trireme/schema/types/core/v1';
import type { VolumeAttachment } from '@trireme/schema/types/storage/v1';
import { afterAll, describe, expect, it } from 'vitest';
import { getJson, mustKubectl } from './run.ts';

const driver = 'directories.example.com';
const calls: string[] = [];
const cleanups: (() => Promise<unknown>)[] = [];

async function mustRun(command: string, ...args: readonly string[]): Promise<void> {
  const done = await run(command, args);
  if (done.code !== 0) throw { code: 13, details: done.stderr };
}

/** Starts a driver beside the node, with a volume 'disk-1'. */
async function startDriver(node: Node): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'e2e-csi-'));
  cleanups.push(() => rm(directory, { recursive: true, force: true }));
  await mkdir(join(directory, 'disk-1'));
  // The kubelet's directories are side by side.
  const kubelet = dirname(node.metadata.annotations?.['trireme.dev/volumes-directory'] ?? '');
  const { pid } = JSON.parse(await readFile(join(kubelet, '../run/agent.json'), 'utf8')).supervisor;
  const inNode = (...words: readonly string[]) => mustRun('nsenter', `--mount=/proc/${pid}/ns/mnt`, ...words);
  const server = await startPathDriver({
    name: driver,
    nodeId: 'host-7',
    socketPath: join(directory, 'csi.sock'),
    registrationSocket: join(kubelet, 'plugins_registry', `${driver}-reg.sock`),
    directory,
    root: `/proc/${pid}/root`,
    mount: (source, target) => inNode('mount', '--bind', source, target),
    unmount: (target) => inNode('umount', target),
    onCall: (method) => calls.push(method),
  });
  cleanups.unshift(() => server.stop());
  return directory;
}

const objects = (nodeName: string) => [
  {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'disk-1' },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      storageClassName: 'by-hand',
      csi: { driver, volumeHandle: 'disk-1' },
    },
  },
  {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'disk' },
    spec: {
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'by-hand',
      resources: { requests: { storage: '1Gi' } },
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'disk-writer' },
    spec: {
      nodeName,
      containers: [
        {
          name: 'c',
          image: 'busybox:1.36',
          command: ['sh', '-c', 'echo hello > /data/file; exec sleep 3600'],
          volumeMounts: [{ name: 'v', mountPath: '/data' }],
        },
      ],
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'disk' } }],
    },
  },
];

describe.skipIf(process.env.E2E_SKIP)('storage drivers', () => {
  afterAll(async () => {
    for (const clean of cleanups) await clean();
  });

  it('mount volumes for real pods, and get them back', async () => {
    const [node] = (await getJson<{ items: Node[] }>('nodes')).items;
    if (!node) throw new Error('the cluster has no node');
    const directory = await startDriver(node);
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects(node.metadata.name) });
    await mustKubectl(['create', '-f', '-'], { input });

    // The test stands in for the program that attaches the driver's volumes.
    const attachment = await eventually('a VolumeAttachment', async () => {
      const { items } = await getJson<{ items: VolumeAttachment[] }>('volumeattachments');
      return items.find(({ spec }) => spec.attacher === driver)?.metadata.name;
    });
    const status = { attached: true, attachmentMetadata: { device: 'on-host-7' } };
    const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status })];
    await mustKubectl(['patch', 'volumeattachment', attachment, ...patch]);
    await mustKubectl(['wait', 'pod/disk-writer', '--for=condition=Ready', waitLimit]);
    const file = join(directory, 'disk-1', 'file');
    await eventually('the file of the pod', async () => existsSync(file) || undefined);
    expect(await readFile(file, 'utf8')).toBe('hello\n');

    await mustKubectl(['delete', 'pod', 'disk-writer', '--now']);
    await mustKubectl(['wait', `volumeattachment/${attachment}`, '--for=delete', waitLimit]);
    expect(calls.slice(-2)).toEqual(['NodeUnpublishVolume', 'NodeUnstageVolume']);
    expect(existsSync(file), 'the data stays').toBe(true);
    await mustKubectl(['delete', 'pvc/disk', 'pv/disk-1']);
  });
});
