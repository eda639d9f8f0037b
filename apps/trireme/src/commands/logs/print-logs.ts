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
import { findCluster, meansLocalCluster } from '@trireme/dev-cluster';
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
  const isRemote = options.kubeconfig !== undefined || options.context !== undefined;
  const ownNode = nodePart && !isRemote ? logOfOwnNode(nodePart, options) : undefined;
  // A machine that is only a node has no kubeconfig of its cluster.
  if (ownNode?.source && !meansLocalCluster(options)) return open(ownNode.source, options);
  const cluster = findCluster(options);
  if (cluster.by === 'up') return open(logOfUp(cluster.spec, part, options), options);
  if (nodePart) {
    const own = cluster.by === 'hand' && options.dataDir === undefined ? ownNode : undefined;
    return own?.source
      ? open(own.source, options)
      : logOfNode(cluster, nodePart, { ...options, ...(own && { node: own.name }) });
  }
  if (!memberPart)
    throw new CodedError(
      'no-log',
      'logs up: only a cluster that ./trireme up runs on this machine has this log. See ./trireme logs server',
    );
  const source = cluster.by === 'hand' ? logOfOwnMember(cluster.dataDir, memberPart, options) : undefined;
  return source ? open(source, options) : logOfMember(cluster, memberPart, options);
}

function open(source: LogSource, options: LogsOptions): Promise<AsyncIterable<Bytes>> {
  return openLog(source, options).catch((cause: unknown) => {
    if (!hasCode(cause, 'no-log')) throw cause;
    const next = `Is the cluster up? See ./trireme status --name ${options.name}`;
    throw new CodedError('no-log', `logs: ${messageOf(cause)}. ${next}`, { cause });
  });
}
