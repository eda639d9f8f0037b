import { statSync } from 'node:fs';
import { readKubeconfig } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { type Bytes, CodedError, emptyBytes, fromUtf8 } from '@trireme/base';
import { snapshotPath } from '@trireme/membership';
import { memberKubeconfig } from '@trireme/membership/node';
import { type HttpResponse, type HttpTransport, readBody } from '@trireme/ports';
import type { BackupJob } from '@trireme/server';
import { type BackupContents, backupPaths } from '@trireme/server';
import { type BackupSource, type OpenedBackup, withBackup } from './archive/open-backup.ts';
import { type SizedStream, writeArchive } from './archive/write-archive.ts';
import { replaceFile } from './save-file.ts';

/** What opening a backup has shown. It has no secret. */
export interface BackupFacts {
  readonly clusterName: string;
  readonly memberName: string;
  readonly takenAtMs: number | undefined;
  readonly revision: number | undefined;
  readonly sizeBytes: number;
  /** The paths of the files of the settings. */
  readonly files: readonly string[];
  readonly keyServices: readonly string[];
}

const contentsLimitBytes = 64 << 20;

/**
 * Saves a backup through an administrator's connection. The file gets its name only after it was synced and opened again, so a
 * failure leaves an existing file as it is.
 */
export async function saveBackup(transport: HttpTransport, target: BackupSource): Promise<BackupFacts> {
  const answer = await readBody((await post(transport, backupPaths.contents)).body, contentsLimitBytes);
  const contents = JSON.parse(fromUtf8(answer ?? emptyBytes)) as BackupContents;
  return replaceFile(target.file, async (handle, part) => {
    await writeArchive(handle, target.passphrase, contents, await requestSnapshot(transport));
    await handle.sync();
    return verifyBackup({ ...target, file: part });
  });
}

/** Opens a backup, and throws as `withBackup`. */
export function verifyBackup(source: BackupSource): Promise<BackupFacts> {
  return withBackup(source, async (backup) => factsOf(source.file, backup));
}

export function factsOf(file: string, { contents, snapshot: { facts } }: OpenedBackup): BackupFacts {
  const { clusterName, memberName, keyServices } = contents;
  const { takenAtMs, revision } = facts;
  const files = contents.files.map(({ path }) => path);
  return { clusterName, memberName, takenAtMs, revision, sizeBytes: statSync(file).size, files, keyServices };
}

/** The snapshot of the member that answers. */
export async function requestSnapshot(transport: HttpTransport): Promise<SizedStream> {
  const { headers, body } = await post(transport, snapshotPath);
  const pieces: SizedStream['pieces'] = body instanceof Uint8Array ? [body as Bytes] : body;
  return { sizeBytes: Number(headers['content-length']), pieces };
}

async function post(transport: HttpTransport, path: string): Promise<HttpResponse> {
  const response = await transport.request({ method: 'POST', path, headers: {} });
  if (response.status === 200) return response;
  const reason = fromUtf8((await readBody(response.body, 4096)) ?? emptyBytes).trim();
  const hint = response.status === 404 ? '. It runs an older release: use ./trireme store snapshot save' : '';
  throw new CodedError('refused', `copy from the server: it answered ${response.status}: ${reason}${hint}`);
}

/** Saves a scheduled backup, in the process that its server has started for it. Returns its revision. */
export async function runBackupJob({ dataDir, clusterName, server, file, passphrase }: BackupJob): Promise<number> {
  const { server: _, ...tls } = readKubeconfig(memberKubeconfig(dataDir), clusterName);
  const transport = createHttpsTransport({ endpoints: [server], tls });
  try {
    return (await saveBackup(transport, { file, passphrase, scratchDirectory: dataDir })).revision ?? 0;
  } finally {
    await transport.close?.();
  }
}
