import { type Bytes, utf8 } from '@trireme/base';
import type { OpenedSnapshot } from '@trireme/store';
import { packTar } from 'modern-tar';
import { expect, it } from 'vitest';
import { recordsOfSnapshot } from '../engine/snapshot-records.ts';
import { entryNames } from './format.ts';
import { readEntries } from './open-backup.ts';

const manifest = { formatVersion: 1, clusterName: 'a', memberName: 'b', network: {}, flags: {}, keyServices: [] };
const secrets = { formatVersion: 2, ca: {}, peerCa: {}, encryptionKey: { current: 'k' } };

async function read(...values: readonly object[]): Promise<unknown> {
  const entries = [entryNames.manifest, entryNames.secrets].map((name, i) => {
    const body = utf8(JSON.stringify(values[i]));
    return { header: { name, size: body.length }, body };
  });
  return readEntries('file', ReadableStream.from([await packTar(entries)]) as ReadableStream<Bytes>, async () => {});
}

it('refuses an edited backup that lacks a part', async () => {
  await expect(read(manifest, secrets)).resolves.toMatchObject({ clusterName: 'a' });
  await expect(read({ ...manifest, clusterName: 1 }, secrets)).rejects.toThrow('it lacks its names');
  await expect(read({ ...manifest, flags: null }, secrets)).rejects.toThrow('it lacks its settings');
  await expect(read(manifest, { ...secrets, encryptionKey: undefined })).rejects.toThrow('it lacks its keys');
});

it.each([
  ['no message', '\x0a\x7f'],
  ['settings that are no JSON', '\x0a\x11/trireme/settings\x2a\x01{'],
])('calls a snapshot damaged if a record holds %s', async (_, record) => {
  const snapshot = { elements: () => [{ elements: [{ value: utf8(record) }] }] } as unknown as OpenedSnapshot;
  await expect(recordsOfSnapshot(snapshot)).rejects.toMatchObject({ code: 'damaged' });
});
