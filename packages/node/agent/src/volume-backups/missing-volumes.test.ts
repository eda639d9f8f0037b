import { KeyedMutex } from '@trireme/async';
import { utf8 } from '@trireme/base';
import { type VolumeBackupAnswer, volumeBackupPath } from '@trireme/membership';
import { type HttpTransport, silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { createMissingVolumes, type MissingVolumeDeps } from './missing-volumes.ts';
import { createVolumeWork } from './volume-work.ts';

const repository = { url: '/repository', password: '', credentials: {} };
const snapshot = { id: '4f1c09ab77', takenAtMs: 0, volume: 'db', isEmpty: false, state: 'whole' } as const;
const listing = (...names: readonly string[]): VolumeBackupAnswer => ({
  intervalMs: 1000,
  work: { repository, host: 'shop', volumes: names.map((name) => ({ name, claim: `default/${name}` })) },
});
const away = () => Promise.reject(new Error('connection refused'));

function createNode() {
  const time = createVirtualTime();
  const onDisk = new Set<string>();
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
    startAgain: () => undefined,
    fill: async () => undefined,
    newest: () => outside.newest(),
    async restore(_work, { name }, _id, beforeSwap) {
      await outside.download();
      await beforeSwap?.('/download');
      onDisk.add(name);
      return undefined;
    },
  };
  const work = createVolumeWork(time, transport);
  const deps = { time, logger: silentLogger, work, copies, mutex: new KeyedMutex(), countFailure: () => undefined };
  return { ...createMissingVolumes(deps), time, onDisk, outside };
}

type Node = ReturnType<typeof createNode>;

it.each<[string, Partial<Node['outside']>, string, string]>([
  ['the API is away', { refusal: [503, 'no majority'] }, 'unreachable', 'no majority'],
  ['the API refuses the node', { refusal: [403, 'removed'] }, 'unreachable', 'removed'],
  ['the server does not know the volume yet', { answer: listing() }, 'unreachable', 'do not list'],
  ['the repository is away', { newest: away }, 'unreachable', 'connection refused'],
  ['the download fails', { download: away }, 'coming', 'connection refused'],
  ['the cluster has no repository', { answer: {} }, 'none', 'has no repository'],
  [
    'the members are of a release without backups',
    { refusal: [404, `no GET ${volumeBackupPath}`] },
    'none',
    'no repository',
  ],
  ['the repository has no copy', { newest: async () => undefined }, 'none', 'no copy'],
])('says so while %s, and fetches afterwards', async (_, fault, copy, cause) => {
  const node = createNode();
  const healthy = { ...node.outside };
  Object.assign(node.outside, fault);
  expect(await node.fetch('db', async () => undefined)).toEqual({ copy, why: expect.stringContaining(cause) });
  expect([...node.onDisk]).toEqual([]);
  Object.assign(node.outside, healthy);
  await node.fetch('db', async () => undefined);
  expect([...node.onDisk]).toEqual(['db']);
});

it('answers during a long download, and lets the kubelet refuse its result', async () => {
  const node = createNode();
  const download = Promise.withResolvers<void>();
  node.outside.download = () => download.promise;
  const refuse = () => Promise.reject(new Error('its directory appeared'));
  const first = node.fetch('db', refuse);
  await node.time.advance(10_000);
  expect(await first).toEqual({ copy: 'coming', why: 'the copy 4f1c09ab is being downloaded' });
  const second = node.fetch('db', refuse);
  download.resolve();
  expect([(await second).why, ...node.onDisk]).toEqual([expect.stringContaining('its directory appeared')]);
});

it('lists the volumes of the node, with and without a repository', async () => {
  const node = createNode();
  expect(await node.names()).toEqual(['db']);
  node.outside.answer = { volumeNames: ['cache'] };
  expect(await node.names()).toEqual(['cache']);
});
