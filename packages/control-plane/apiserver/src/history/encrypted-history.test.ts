import { systemCiphers } from '@trireme/adapter-system';
import { type Bytes, toBase64 } from '@trireme/base';
import { changesPath, historyPath } from '@trireme/history-client/wire';
import { defaultHistoryLimits } from '@trireme/history-recorder';
import { createMemoryDisk, createMemoryKv, createVirtualTime } from '@trireme/testkit';
import { expect, it, vi } from 'vitest';
import type { ClusterKeyRing } from '../encryption/cluster-keys.ts';
import { startTestServer } from '../testing/harness.ts';

const keyOf = (fill: number): string => toBase64(new Uint8Array(32).fill(fill));
const secrets = '/api/v1/namespaces/default/secrets';
/** Leaves the files readable. */
const codec = { compress: (bytes: Bytes) => bytes, decompress: (bytes: Bytes) => bytes, checksum: () => 0 };

it('keeps past Secrets encrypted and readable, from before the first key to after a rotation', async () => {
  const time = createVirtualTime();
  const kv = createMemoryKv({ time });
  const disk = createMemoryDisk();
  let ring: ClusterKeyRing = { current: keyOf(1) };
  let isFinalized = false;
  const dropOldKey = async (): Promise<void> => {
    ring = { current: ring.current };
  };
  const start = () => {
    const history = { disk: disk.attach(), codec, limits: defaultHistoryLimits };
    const encryption = { ciphers: systemCiphers, ring: () => ring, dropOldKey };
    return startTestServer({ kv, time, options: { history, encryption, isFinalized: async () => isFinalized } });
  };
  const files = async () => Buffer.concat(await Promise.all(disk.paths().map(disk.attach().readFile))).toString();
  const first = await start();
  const revisions: unknown[] = [];
  const write = async (method: string, path: string, token: string): Promise<void> => {
    const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' }, stringData: { token } };
    revisions.push((await first.ask(method, path, body)).json.metadata?.resourceVersion);
    await time.advance(70_000);
  };
  await write('POST', secrets, 'marker-1');
  expect(await files()).toContain(btoa('marker-1'));
  isFinalized = true;
  await write('PUT', `${secrets}/a`, 'marker-2');
  await write('PUT', `${secrets}/a`, 'marker-3');
  ring = { current: keyOf(2), old: keyOf(1) };
  await time.advance(700_000);
  expect(ring.old).toBeUndefined();
  expect(await files()).not.toContain(btoa('marker'));
  await first.server.stop();
  const { ask } = await start();
  const tokens = await Promise.all(
    revisions.map(async (at) => (await ask('GET', `${secrets}/a?atRevision=${at}`)).json.data?.token),
  );
  expect(tokens).toEqual(['marker-1', 'marker-2', 'marker-3'].map(btoa));
  // The rewrites for new keys are no changes.
  expect((await ask('GET', changesPath({ resource: 'secrets' }))).json.items).toHaveLength(3);
});

it('describes the deletion of a Secret without decrypting it again', async () => {
  const time = createVirtualTime();
  const decrypt = vi.fn(systemCiphers.aesGcm.decrypt);
  const ciphers = { ...systemCiphers, aesGcm: { ...systemCiphers.aesGcm, decrypt } };
  const ring = { current: keyOf(1) };
  const encryption = { ciphers, ring: () => ring, dropOldKey: async () => undefined };
  const history = { disk: createMemoryDisk().attach(), codec, limits: defaultHistoryLimits };
  const { ask } = await startTestServer({ time, options: { history, encryption, isFinalized: async () => true } });
  await time.advance(70_000);
  const { json } = await ask('POST', secrets, { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } });
  await time.advance(1000);
  expect(decrypt).toHaveBeenCalled();
  decrypt.mockClear();
  await ask('DELETE', `${secrets}/a`);
  await time.advance(1000);
  expect(decrypt).not.toHaveBeenCalled();
  const { items } = (await ask('GET', changesPath({ resource: 'secrets' }))).json;
  expect(items).toContainEqual(expect.objectContaining({ type: 'deleted', uid: json.metadata?.uid }));
});

it('answers as another Kubernetes does while history is off, but refuses to read the past', async () => {
  const { ask } = await startTestServer();
  expect((await ask('GET', historyPath, undefined, { user: { name: 'ann' } })).status).toBe(404);
  expect((await ask('GET', `${secrets}?atRevision=1`)).status).toBe(400);
});
