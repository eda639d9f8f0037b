import { existsSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { moveDurably, pathsIn, timeInName } from '@trireme/adapter-system';
import { hasLogIn } from '@trireme/etcd-server';
import type { DirectoryFacts } from '@trireme/membership';
import type { MemberFiles } from '@trireme/membership/host';
import {
  memberRecordFile,
  readMemberRecord,
  readNextStart,
  readSecrets,
  writeMemberRecord,
  writeNextStart,
  writeSecrets,
} from '@trireme/membership/node';

export function memberFiles(directory: string): MemberFiles {
  return {
    directory,
    inspect: () => inspectDirectory(directory),
    readRecord: () => readMemberRecord(directory),
    writeRecord: (record) => writeMemberRecord(directory, record),
    readSecrets: () => readSecrets(join(directory, 'pki')),
    writeSecrets: (secrets) => writeSecrets(join(directory, 'pki'), secrets),
    readNextStart: () => readNextStart(directory),
    writeNextStart: (note) => writeNextStart(directory, note),
    setAside: (prefix, nowMs) => setAside(directory, prefix, nowMs),
  };
}

/** Reads what a server's data directory holds. Changes nothing. */
export async function inspectDirectory(directory: string): Promise<DirectoryFacts> {
  return {
    nextStart: readNextStart(directory)?.type,
    hasRecord: readMemberRecord(directory) !== undefined,
    hasSecrets: readSecrets(join(directory, 'pki')) !== undefined,
    // A server on an etcd has its log there.
    hasLog: readMemberRecord(directory)?.usesEtcd ?? (await hasLogIn(join(directory, 'log'))),
    isUsed: pathsOfMember(directory).length > 0,
    holdsStore: pathsIn(join(directory, 'member')).length > 0,
  };
}

/**
 * Moves a member's files into a new directory PREFIX-TIME inside its data directory, and returns its path. Undefined if there are
 * none. The record goes first, so an interruption leaves a directory on which no member starts.
 */
export function setAside(
  directory: string,
  prefix: string,
  nowMs: number,
  { keepsKeys = false } = {},
): string | undefined {
  const files = pathsOfMember(directory).filter((file) => !keepsKeys || dirname(file) !== join(directory, 'pki'));
  if (files.length === 0) return undefined;
  const kept = join(directory, `${prefix}-${timeInName(nowMs)}`);
  for (const file of files) moveDurably(file, join(kept, relative(directory, file)));
  return kept;
}

function pathsOfMember(directory: string): readonly string[] {
  const record = memberRecordFile(directory);
  const inside = ['log', 'state', 'pki'].flatMap((name) => pathsIn(join(directory, name)));
  return [...(existsSync(record) ? [record] : []), ...inside.filter((path) => basename(path) !== 'lost+found')];
}
