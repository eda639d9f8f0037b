import { once } from 'node:events';
import {
  type LogSource,
  type MemberPart,
  memberParts,
  type NodePart,
  nodeParts,
  openLog,
} from '@trireme/adapter-installation/logs';
import { type Bytes, CodedError, hasCode, messageOf } from '@trireme/base';
import { requireSpec } from '@trireme/dev-cluster';
import { type LogsOptions, logParts } from './command-options.ts';
import { logOfOwnMember, logOfOwnNode, logOfUp } from './local-log.ts';
import { logOfMember, logOfNode } from './remote-log.ts';

export async function printLogs(given: string, options: LogsOptions): Promise<void> {
  const name = given === 'apiserver' ? 'server' : given === 'kubelet' ? 'agent' : given;
  const part = (['up', ...memberParts, ...nodeParts] as const).find((each) => each === name);
  if (!part) throw new CodedError('unknown-part', `logs: there is no part "${given}". Parts: ${logParts.join(', ')}`);
  for await (const piece of await findLog(part, options))
    if (!process.stdout.write(piece)) await once(process.stdout, 'drain');
}

async function findLog(part: MemberPart | NodePart | 'up', options: LogsOptions): Promise<AsyncIterable<Bytes>> {
  const nodePart = nodeParts.find((each) => each === part);
  const memberPart = memberParts.find((each) => each === part);
  const ownNode = nodePart && options.dataDir === undefined ? logOfOwnNode(nodePart, options) : undefined;
  // A machine that is only a node has no kubeconfig of its cluster.
  const cluster = options.target({ accepts: ownNode?.source && 'node' });
  const open = (source: LogSource) =>
    openLog(source, options).catch((cause: unknown) => notOpened(cluster.name, cause));
  if (cluster.keeper) return open(logOfUp(requireSpec(cluster.name), part, options));
  if (nodePart) {
    const own = cluster.directory === undefined ? undefined : ownNode;
    return own?.source
      ? open(own.source)
      : logOfNode(cluster, nodePart, { ...options, ...(own && { node: own.name }) });
  }
  if (!memberPart)
    throw new CodedError(
      'no-log',
      'logs up: only a cluster that ./trireme up runs on this machine has this log. See ./trireme logs server',
    );
  const source = cluster.directory && logOfOwnMember(cluster.directory, memberPart, options);
  return source ? open(source) : logOfMember(cluster, memberPart, options);
}

function notOpened(clusterName: string, cause: unknown): never {
  if (!hasCode(cause, 'no-log')) throw cause;
  const next = `Is the cluster up? See ./trireme status --name ${clusterName}`;
  throw new CodedError('no-log', `logs: ${messageOf(cause)}. ${next}`, { cause });
}
