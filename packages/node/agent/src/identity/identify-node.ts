import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { certificateServes } from '@trireme/adapter-credentials';
import { writeFileDurably } from '@trireme/adapter-system';
import { CodedError, hasCode, messageOf } from '@trireme/base';
import { isRefusal } from '@trireme/client';
import { type AgentJoinAnswer, type AgentJoinRequest, joinPaths } from '@trireme/membership';
import { checkSameCluster, type JoinDeps, join } from '@trireme/membership/host';
import { readOptionalToken, readToken } from '@trireme/membership/node';
import { type AgentOptions, cloudNodeOf } from '../agent-options.ts';
import { taintsOf } from '../registration.ts';
import {
  type NodeIdentity,
  nodeFileName,
  nodeKeyFileName,
  readNodeIdentity,
  writeNodeIdentity,
} from './node-identity.ts';
import { createNodeKey, createNodeKeys, joinRequest } from './node-keys.ts';
import { forgetIfRemoved } from './removal.ts';
import { nodeTransport, renewIdentity, warnOfClock } from './renew-identity.ts';

/**
 * Reads the identity from the node's directory, or joins the cluster with the token. Certificates that expire soon or are for another
 * address are renewed with the present ones; a token is needed only if the cluster refuses these.
 */
export async function identifyNode(
  deps: JoinDeps,
  options: AgentOptions,
  directory: string,
  nodeName: string,
  address: string,
): Promise<NodeIdentity> {
  const known = readNodeIdentity(directory);
  if (!known) {
    const token = options.join.length > 0 ? readToken(options) : undefined;
    return joinAsNode(deps, options, { directory, nodeName, address, known, token });
  }
  const token = readOptionalToken(options);
  const remedy = `To move this node to the token's cluster, reboot the machine and delete ${joinPath(directory, nodeFileName)}.`;
  const machine = { directory, caBundlePem: known.caPem, mayHaveRotated: true, remedy };
  await checkSameCluster(deps, { join: options.join, token }, machine);
  if (forgetIfRemoved(directory, options.join.length > 0 ? token : undefined))
    return joinAsNode(deps, options, { directory, nodeName, address, known: undefined, token });
  if (certificateServes(known.kubeletServing, { ips: [address] }, deps.time.now())) return known;
  warnOfClock(deps, known);
  const about = { node: nodeName, address };
  const transport = nodeTransport(() => known);
  try {
    const renewed = await renewIdentity(transport, known, address);
    writeNodeIdentity(directory, renewed);
    deps.logger.log('info', 'renewed the certificates of this node', about);
    return renewed;
  } catch (error) {
    if (!isRefusal(error)) {
      deps.logger.log('warn', 'cannot renew the certificates of this node yet', { ...about, error: messageOf(error) });
      return known;
    }
  } finally {
    await transport.close?.();
  }
  try {
    return await joinAsNode(deps, options, { directory, nodeName, address, known, token });
  } catch (error) {
    if (!hasCode(error, 'no-token')) throw error;
    const refusal =
      'the cluster refuses the certificates of this node. Run ./trireme token on a server, and its second line here';
    deps.logger.log('warn', refusal, about);
    return known;
  }
}

interface JoiningNode {
  readonly directory: string;
  readonly nodeName: string;
  readonly address: string;
  /** The identity from an earlier join. */
  readonly known: NodeIdentity | undefined;
  readonly token: string | undefined;
}

async function joinAsNode(
  deps: JoinDeps,
  options: AgentOptions,
  { directory, nodeName, address, known, token }: JoiningNode,
): Promise<NodeIdentity> {
  if (!token || options.join.length === 0) {
    throw new CodedError(
      'no-token',
      'join: --join and --token-file are needed for a new node. Print them on a member with: ./trireme token',
    );
  }
  const keys = await createNodeKeys(known?.keys.kubeletClient ?? (await ensureNodeKey(directory)));
  const body: AgentJoinRequest = {
    ...(await joinRequest(keys, { nodeName, address })),
    ...(known && { certificate: known.kubeletClient }),
    ...(options.podCidr && { podCidr: options.podCidr }),
    cloud: cloudNodeOf(options),
    taints: taintsOf(options),
  };
  const answer = await join<AgentJoinAnswer>(deps, {
    addresses: options.join,
    token,
    path: joinPaths.agent,
    body,
    timeoutMs: options.joinTimeout,
  });
  const identity: NodeIdentity = { ...answer, nodeName, keys };
  writeNodeIdentity(directory, identity);
  deps.logger.log('info', 'joined the cluster', { cluster: answer.clusterName, node: nodeName });
  return identity;
}

/**
 * The key that owns the node's name. It is saved before the first request: if the answer is lost, the next attempt must prove
 * that it comes from the same machine.
 */
async function ensureNodeKey(directory: string): Promise<string> {
  const file = joinPath(directory, nodeKeyFileName);
  if (existsSync(file)) return readFileSync(file, 'utf8');
  const key = await createNodeKey();
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileDurably(file, key, 0o600);
  return key;
}
