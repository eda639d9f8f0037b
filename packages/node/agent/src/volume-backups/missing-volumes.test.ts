import { KeyedMutex } from '@trireme/async';
import { utf8 } from '@trireme/base';
import { type VolumeBackupAnswer, volumeBackupPath } from '@trireme/membership';
import { type HttpTransport, silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { createMissingVolumes, type MissingVolumeDeps } from './missing-volumes.ts';
import { createVolumeWork } from './volume-work.ts';

const repository = { url: '/repository', password: '', credentials: {} };
const snapshot = { id: '4f1c09ab77', takenAtMs: 0, host: 'shop', tags: {} };
const listing = (...names: readonly string[]): VolumeBackupAnswer => ({
  intervalMs: 1000,
  work: { repository, host: 'shop', volumes: names.map((name) => ({ name, claim: `default/${name}` })) },
});
const away = () => Promise.reject(new Error('connection refused'));

function createNode() {
  const time = createVirtualTime();
  const onDisk = new Set<string>();
  const saved = new Map<string, number>();
  const outside = {
    answer: listing('db'),
    refusal: undefined as readonly [number, string] | undefined,
    newest: async (): Promise<typeof snapshot | undefined> => snapshot,
    download: async (): Promise<void> => undefined,
  };
  const transport: HttpTransport = {
    async request() {
      const [status, text] = outside.refusal ?? [200, JSON.stringify(outside.answer)];
      return { status, headers: {}, body: utf8(text) };
    },
  };
  const copies: MissingVolumeDeps['copies'] = {
    pathOf: ({ name }) => `/volumes/${name}`,
    hasData: ({ name }) => onDisk.has(name),
    savedAtMs: ({ name }) => saved.get(name),
    forget: ({ name }) => void saved.delete(name),
    newest: () => outside.newest(),
    async restore(_work, { name }, _id, beforeSwap) {
      await outside.download();
      await beforeSwap?.();
      onDisk.add(name);
      return undefined;
    },
  };
  const work = createVolumeWork(time, transport);
  const deps = { time, logger: silentLogger, work, copies, mutex: new KeyedMutex(), countFailure: () => undefined };
  return { ...createMissingVolumes(deps, 'm1'), time, work, onDisk, saved, outside };
}

type Node = ReturnType<typeof createNode>;

it.each<[string, Partial<Node['outside']>, string]>([
  ['the API is away', { refusal: [503, 'no majority'] }, 'no majority'],
  ['the API refuses the node', { refusal: [403, 'removed'] }, 'removed'],
  ['the repository is away', { newest: away }, 'connection refused'],
  ['the download fails', { download: away }, 'connection refused'],
])('holds a pod back while %s, and restores afterwards', async (_, fault, cause) => {
  const node = createNode();
  const healthy = { ...node.outside };
  Object.assign(node.outside, fault);
  await expect(node.prepare('db')).rejects.toThrow(new RegExp(`${cause}.*on m1: mkdir -p -m 777 /volumes/db$`));
  Object.assign(node.outside, healthy);
  await node.prepare('db');
  expect([...node.onDisk]).toEqual(['db']);
});

it.each<[string, Partial<Node['outside']>]>([
  ['the cluster has no repository', { answer: {} }],
  ['the members are of a release without backups', { refusal: [404, `no GET ${volumeBackupPath}`] }],
  ['the repository has no copy', { newest: async () => undefined }],
])('allows an empty volume if %s', async (_, state) => {
  const node = createNode();
  Object.assign(node.outside, state);
  await node.prepare('db');
  expect([...node.onDisk]).toEqual([]);
});

it('needs no repository for a new volume, until it was saved and lost', async () => {
  const node = createNode();
  await node.work.ask();
  Object.assign(node.outside, { answer: listing('db', 'new'), newest: away });
  await node.prepare('new');
  node.saved.set('new', 1);
  await expect(node.prepare('new')).rejects.toThrow('connection refused');
  expect(node.saved.has('new')).toBe(false);
  node.outside.answer = {};
  await expect(node.prepare('new')).rejects.toThrow('has no --backup-repository');
});

it('reports a long download, and does not replace a directory that was created meanwhile', async () => {
  const node = createNode();
  const download = Promise.withResolvers<void>();
  node.outside.download = () => download.promise;
  const waiting = expect(node.prepare('db')).rejects.toThrow('the copy 4f1c09ab is being downloaded');
  await node.time.advance(10_000);
  await waiting;
  const restoring = node.restore('db');
  node.onDisk.add('db');
  download.resolve();
  await expect(restoring).rejects.toThrow('created during the download');
});
