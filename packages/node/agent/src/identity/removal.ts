import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '@trireme/adapter-system';
import { hasSignedForm, machineRemoved, parseJoinToken, tokenIdOf } from '@trireme/membership';
import { nodeFileName, nodeKeyFileName } from './node-identity.ts';

/** Holds the id of the token that the agent had when it learned of its removal. */
const fileName = 'removed';

export function noteRemoval(directory: string, token: string | undefined): void {
  writeFileDurably(join(directory, fileName), token ? tokenIdOf(parseJoinToken(token).secret) : '', 0o600);
}

/**
 * Forgets the identity of a removed node, so that it joins as a new one with its containerd, proxy and volumes. Returns false
 * if the node was not removed. Throws without a new token: a service restarts with its old one, and `up` signs tokens by itself.
 */
export function forgetIfRemoved(directory: string, token: string | undefined): boolean {
  const file = join(directory, fileName);
  if (!existsSync(file)) return false;
  const secret = token && parseJoinToken(token).secret;
  if (!secret || hasSignedForm(secret) || tokenIdOf(secret) === readFileSync(file, 'utf8')) throw machineRemoved();
  for (const name of [nodeKeyFileName, fileName, nodeFileName]) rmSync(join(directory, name), { force: true });
  return true;
}
