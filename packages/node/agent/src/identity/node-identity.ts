import { X509Certificate } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { readJsonFile, writeFileDurably } from '@trireme/adapter-system';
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

/** Undefined if no node has joined from this directory yet, or the file is damaged. The node's key then still owns its name. */
export function readNodeIdentity(directory: string): NodeIdentity | undefined {
  return readJsonFile<NodeIdentity>(join(directory, nodeFileName));
}

/** All ranges of the cluster's pods, with commas between them. */
export function clusterCidrOf({ network, extraPodCidr }: NodeIdentity): string {
  return extraPodCidr ? `${network.podCidr},${extraPodCidr}` : network.podCidr;
}

export function hasExpired({ kubeletClient }: NodeIdentity, nowMs: number): boolean {
  return new X509Certificate(kubeletClient).validToDate.getTime() < nowMs;
}

/** The cause and the remedy if the certificates of the node in the directory have expired. */
export function expiryProblem(directory: string, nowMs: number): string | undefined {
  const identity = readNodeIdentity(directory);
  if (!identity || !hasExpired(identity, nowMs)) return undefined;
  return `The certificates of the node ${identity.nodeName} have expired. It renews them when it reaches a server, unless its Node was deleted or the CA was replaced. In that case, run ./trireme token on a server, and its second line here.`;
}

export function writeNodeIdentity(directory: string, identity: NodeIdentity): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileDurably(join(directory, nodeFileName), JSON.stringify(identity, null, 2), 0o600);
}
