import { chmodSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readJsonFile, writeFileAtomically, writeFileDurably } from '@trireme/adapter-system';
import { readStartNote, writeStartNote } from '@trireme/etcd-server/start-note';
import type { CertificateFiles } from '../host/ports.ts';
import { type ClusterSecrets, type FirstSecrets, upgradeSecrets } from '../secrets/cluster-secrets.ts';
import type { MemberRecord, NextStart } from '../start/member-record.ts';

const secretsName = 'cluster-secrets.json';

/** The administrator's kubeconfig, which names this member's own address. */
export function memberKubeconfig(dataDirectory: string): string {
  return join(dataDirectory, 'admin.kubeconfig');
}

/** The objects of another cluster, with which the first member begins. */
export function adoptedObjectsFile(dataDirectory: string): string {
  return join(dataDirectory, 'adopted-objects.json');
}

export function memberProcessTable(dataDirectory: string): string {
  return join(dataDirectory, 'run', 'server.json');
}

export function memberRecordFile(dataDirectory: string): string {
  return join(dataDirectory, 'member.json');
}

/** Undefined if the record is missing or damaged. */
export function readMemberRecord(dataDirectory: string): MemberRecord | undefined {
  return readJsonFile<MemberRecord>(memberRecordFile(dataDirectory));
}

export function writeMemberRecord(dataDirectory: string, record: MemberRecord): void {
  mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
  writeFileDurably(memberRecordFile(dataDirectory), `${JSON.stringify(record, null, 2)}\n`, 0o600);
}

/** A damaged note may have forbidden the start. */
export function readNextStart(dataDirectory: string): NextStart | undefined {
  return readStartNote<NextStart>(dataDirectory, { type: 'outdated' });
}

export const writeNextStart = writeStartNote<NextStart>;

/** Undefined if the secrets are missing or damaged. */
export function readSecrets(pkiDirectory: string): ClusterSecrets | undefined {
  const stored = readJsonFile<FirstSecrets | ClusterSecrets>(join(pkiDirectory, secretsName));
  return stored && upgradeSecrets(stored);
}

/** Readable by the owner only, since the secrets give full control of the cluster. */
export function writeSecrets(pkiDirectory: string, secrets: ClusterSecrets): void {
  makePrivate(pkiDirectory);
  writeFileDurably(join(pkiDirectory, secretsName), JSON.stringify(secrets, null, 2), 0o600);
}

export function certificateFiles(pkiDirectory: string): CertificateFiles {
  return {
    read(fileName) {
      const file = join(pkiDirectory, fileName);
      return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
    },
    write(fileName, pem) {
      makePrivate(pkiDirectory);
      writeFileAtomically(join(pkiDirectory, fileName), pem, fileName.endsWith('.crt') ? 0o644 : 0o600);
    },
  };
}

function makePrivate(directory: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  chmodSync(directory, 0o700);
}
