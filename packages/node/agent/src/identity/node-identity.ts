import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '@trireme/adapter-system';
import type { AgentJoinAnswer } from '@trireme/membership';
import type { NodeKeys } from './node-keys.ts';

/** A node's identity and its credentials, kept in its directory, so that it starts again without a token. */
export interface NodeIdentity extends AgentJoinAnswer {
  readonly nodeName: string;
  readonly keys: NodeKeys;
}

/** The file of the identity in the node's directory. */
export const nodeFileName = 'node.json';
/** The file of the key that owns the node's name. */
export const nodeKeyFileName = 'node.key';

/** Undefined if no node has joined from this directory yet. */
export function readNodeIdentity(directory: string): NodeIdentity | undefined {
  const file = join(directory, nodeFileName);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as NodeIdentity) : undefined;
}

export function writeNodeIdentity(directory: string, identity: NodeIdentity): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileDurably(join(directory, nodeFileName), JSON.stringify(identity, null, 2), 0o600);
}
