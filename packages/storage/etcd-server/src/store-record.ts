import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';

/** The identity of a store's member, kept beside its data for later starts. Ids are decimal text. */
export interface StoreRecord {
  readonly formatVersion: 1;
  readonly id: string;
  readonly clusterId: string;
  readonly name: string;
  /** True if the member was added to a running cluster. */
  readonly joined: boolean;
  readonly peers: readonly { readonly id: string; readonly name: string; readonly peerUrls: readonly string[] }[];
}

const fileName = 'member.json';

export function memberDirectory(dataDir: string): string {
  return join(dataDir, 'member');
}

export function logDirectory({ dataDir, logDir }: { readonly dataDir: string; readonly logDir?: string | undefined }) {
  return logDir ?? join(memberDirectory(dataDir), 'log');
}

export function readStoreRecord(dataDir: string): StoreRecord | undefined {
  const directory = memberDirectory(dataDir);
  const file = join(directory, fileName);
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as StoreRecord;
  if (existsSync(join(directory, 'snap')) || existsSync(join(directory, 'wal')))
    throw new CodedError(
      'not-ours',
      `read ${directory}: this is the data of an etcd, which cannot be used directly. Save it with 'etcdctl snapshot save', restore it with './trireme store snapshot restore', and start with the restored directory.`,
    );
  if (existsSync(join(directory, 'log')) || existsSync(join(directory, 'state')))
    throw new CodedError(
      'record-lost',
      `read ${file}: the file is missing beside existing data. Restore it from a backup of the directory; or remove the member from the cluster, delete ${dataDir}, and add the member again.`,
    );
  return undefined;
}

export function writeStoreRecord(dataDir: string, record: StoreRecord): void {
  const directory = memberDirectory(dataDir);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileDurably(join(directory, fileName), `${JSON.stringify(record, null, 2)}\n`, 0o600);
}
