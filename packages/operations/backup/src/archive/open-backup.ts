import { type FileHandle, mkdtemp, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Bytes, CodedError, fromUtf8, hasCode, isJsonObject, messageOf } from '@trireme/base';
import { upgradeSecrets } from '@trireme/membership';
import type { BackupContents, Passphrase, SettingsFile } from '@trireme/server';
import type { OpenedSnapshot } from '@trireme/store';
import { Decrypter } from 'age-encryption';
import { createTarDecoder } from 'modern-tar';
import { secretsWithKey } from '../engine/plan-restore.ts';
import { recordsOfSnapshot } from '../engine/snapshot-records.ts';
import { names } from '../machine-ports.ts';
import { openSnapshotIn } from '../snapshot-disk-file.ts';
import { entryNames, formatVersion, type Manifest } from './format.ts';

export interface OpenedBackup {
  readonly contents: BackupContents;
  readonly snapshot: OpenedSnapshot;
}

/** The former passphrases of a cluster open its older backups. */
export interface KnownPassphrases extends Passphrase {
  readonly former?: readonly string[] | undefined;
}

export interface BackupSource {
  readonly file: string;
  readonly passphrase: KnownPassphrases;
  /** An existing directory with room for the decrypted snapshot. */
  readonly scratchDirectory: string;
}

const ageHeader = 'age-encryption.org/v1\n';
const pieceBytes = 1 << 16;

/**
 * Decrypts a whole backup, and checks the snapshot's checksum and that the keys fit its Secrets, before it calls `use`. Throws
 * 'not-a-backup', 'wrong-passphrase', 'damaged' or 'newer-format'.
 */
export async function withBackup<T>(source: BackupSource, use: (backup: OpenedBackup) => Promise<T>): Promise<T> {
  const scratch = await openNameless(source.scratchDirectory);
  try {
    const contents = await unpack(source, scratch);
    const snapshot = await openSnapshotIn(scratch, {});
    secretsWithKey(contents.secrets, (await recordsOfSnapshot(snapshot)).keyName, contents, names);
    return await use({ contents, snapshot });
  } finally {
    await scratch.close();
  }
}

/** A file without a name, so that no decrypted data stays behind, however this process ends. */
async function openNameless(directory: string): Promise<FileHandle> {
  const own = await mkdtemp(join(directory, '.trireme-'));
  return open(join(own, 'snapshot'), 'wx+', 0o600).finally(() => rm(own, { recursive: true }));
}

async function unpack(source: BackupSource, scratch: FileHandle): Promise<BackupContents> {
  const { file, scratchDirectory } = source;
  const handle = await open(file, 'r').catch((cause: unknown) => {
    throw new CodedError('cannot-read', `open the backup: ${messageOf(cause)}. Give the path of a backup`, { cause });
  });
  const keep = (piece: Bytes): Promise<void> =>
    scratch.writeFile(piece).catch((cause: unknown) => {
      throw new CodedError('cannot-write', `unpack ${file} in ${scratchDirectory}: ${messageOf(cause)}`, { cause });
    });
  try {
    return await readEntries(file, await decrypt(handle, source), keep);
  } catch (cause) {
    if (['not-a-backup', 'wrong-passphrase', 'newer-format', 'cannot-write'].some((code) => hasCode(cause, code)))
      throw cause;
    const why = `the file is cut short or damaged (${messageOf(cause)}). Copy it again, or use another backup`;
    throw new CodedError('damaged', `open ${file}: ${why}`, { cause });
  } finally {
    await handle.close();
  }
}

async function decrypt(handle: FileHandle, { file, passphrase }: BackupSource): Promise<ReadableStream<Bytes>> {
  const readAt = async (offset: number, length: number): Promise<Bytes> => {
    const { buffer, bytesRead } = await handle.read(new Uint8Array(length), 0, length, offset);
    return buffer.subarray(0, bytesRead);
  };
  if (!ageHeader.startsWith(Buffer.from(await readAt(0, ageHeader.length)).toString('latin1')))
    throw new CodedError(
      'not-a-backup',
      `open ${file}: it is not a backup. For a snapshot of the store, use ./trireme store snapshot`,
    );
  let offset = 0;
  const encrypted = new ReadableStream<Bytes>({
    async pull(controller) {
      const piece = await readAt(offset, pieceBytes);
      offset += piece.length;
      if (piece.length > 0) controller.enqueue(piece);
      else controller.close();
    },
  });
  const decrypter = new Decrypter();
  for (const text of [...(passphrase.former ?? []), passphrase.text].toReversed()) decrypter.addPassphrase(text);
  return decrypter.decrypt(encrypted).catch((cause: unknown) => {
    if (!messageOf(cause).startsWith('no identity matched')) throw cause;
    throw new CodedError(
      'wrong-passphrase',
      `open ${file}: the passphrase is wrong. Give the one that it was saved with: --passphrase-file FILE`,
    );
  });
}

/** Reads the decrypted tar file, and passes the snapshot to `keep`. */
export async function readEntries(
  file: string,
  tar: ReadableStream<Bytes>,
  keep: (piece: Bytes) => Promise<void>,
): Promise<BackupContents> {
  const foreign = new CodedError('not-a-backup', `open ${file}: it is an age file, but not a backup of a cluster`);
  let manifest: Manifest | undefined;
  let secrets: BackupContents['secrets'] | undefined;
  const files: SettingsFile[] = [];
  const { readable, writable } = createTarDecoder({ strict: true });
  const read = async (): Promise<void> => {
    for await (const { header, body } of readable) {
      const { name } = header;
      if (!manifest && name !== entryNames.manifest) throw foreign;
      if (name === entryNames.snapshot) {
        for await (const piece of body) await keep(piece);
        continue;
      }
      const bytes = Buffer.from(await new Response(body).arrayBuffer());
      if (name === entryNames.manifest) manifest = checkVersion(file, JSON.parse(fromUtf8(bytes)));
      else if (name === entryNames.secrets) secrets = upgradeSecrets(JSON.parse(fromUtf8(bytes)));
      else if (name.startsWith(`${entryNames.files}/`) && header.type === 'file')
        files.push({ path: name.slice(entryNames.files.length), base64: bytes.toString('base64') });
    }
  };
  // Only the end of the decryption shows that the file is whole.
  await Promise.all([read(), tar.pipeTo(writable)]);
  if (!manifest || !secrets) throw foreign;
  const { formatVersion: _, ...settings } = manifest;
  return checkParts({ ...settings, secrets, files });
}

/** A user can unpack a backup with age and tar, edit it, and pack it again. A restore must not find a gap halfway. */
function checkParts(contents: BackupContents): BackupContents {
  const { clusterName, memberName, network, flags, keyServices, secrets } = contents;
  const parts = {
    names: typeof clusterName === 'string' && typeof memberName === 'string',
    settings: isJsonObject(network) && isJsonObject(flags) && Array.isArray(keyServices),
    keys:
      isJsonObject(secrets.ca) && isJsonObject(secrets.peerCa) && typeof secrets.encryptionKey?.current === 'string',
  };
  const [missing] = Object.entries(parts).find(([, isThere]) => !isThere) ?? [];
  if (missing) throw new Error(`it lacks its ${missing}`);
  return contents;
}

function checkVersion(file: string, manifest: Manifest): Manifest {
  if (manifest.formatVersion === formatVersion) return manifest;
  throw new CodedError(
    'newer-format',
    `open ${file}: it has format ${manifest.formatVersion}, and this program reads format ${formatVersion}. Use the release that saved it, or a newer one`,
  );
}
