import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterNetwork } from '../join/messages.ts';
import { writeFileAtomically } from '../write-file-atomically.ts';

/** A member's identity, kept in its data folder, so that it starts again without a token. Ids are decimal text. */
export interface MemberRecord {
  readonly id: string;
  readonly name: string;
  readonly clusterName: string;
  /** True if the member joined a running cluster, false for the first member. */
  readonly joined: boolean;
  readonly peers: readonly { readonly id: string; readonly url: string }[];
  readonly network: ClusterNetwork;
}

const fileName = 'member.json';

/** The default of `server --data-dir`. */
export const defaultMemberDirectory = '/var/lib/trireme/server';

/** The administrator's kubeconfig, which names this member's own address. */
export function memberKubeconfig(dataDirectory: string): string {
  return join(dataDirectory, 'admin.kubeconfig');
}

export function memberProcessTable(dataDirectory: string): string {
  return join(dataDirectory, 'run', 'server.json');
}

export function readMemberRecord(dataDirectory: string): MemberRecord | undefined {
  const file = join(dataDirectory, fileName);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as MemberRecord) : undefined;
}

export function writeMemberRecord(dataDirectory: string, record: MemberRecord): void {
  mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
  writeFileAtomically(join(dataDirectory, fileName), `${JSON.stringify(record, null, 2)}\n`, 0o600);
}
