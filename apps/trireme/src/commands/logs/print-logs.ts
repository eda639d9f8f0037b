import { once } from 'node:events';
import {
  type LogSource,
  logQuery,
  type MemberPart,
  memberLogsPath,
  memberParts,
  type NodePart,
  nodeLogsRoot,
  nodeParts,
  openLog,
} from '@trireme/adapter-installation/logs';
import { type Bytes, CodedError, fromUtf8, hasCode, messageOf } from '@trireme/base';
import { requireSpec } from '@trireme/dev-cluster';
import { type HttpTransport, readBody } from '@trireme/ports';
import { findMembers, listNodes } from '@trireme/status';
import { connect, type Target } from '@trireme/target';
import { type LogsOptions, logParts } from './command-options.ts';
import { logOfOwnMember, logOfOwnNode, logOfUp } from './local-log.ts';
import { pick } from './pick.ts';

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
  const cluster = options.target({ accepts: ownNode?.source && 'any-node' });
  const open = (source: LogSource) =>
    openLog(source, options).catch((cause: unknown) => notOpened(cluster.name, cause));
  // These files are in the node's container.
  if (cluster.keeper?.driver && nodePart && nodePart !== 'agent') return logOfNode(cluster, nodePart, options);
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

async function* logOfMember(cluster: Target, part: MemberPart, options: LogsOptions): AsyncGenerator<Bytes> {
  const { members } = await findMembers(cluster);
  const own = cluster.members[0]?.name;
  const { name, address } = pick(
    members,
    options.member ?? own ?? members.find(({ state }) => state !== 'silent')?.name,
    'member',
  );
  const transport = connect(cluster, [`https://${address}`]);
  yield* stream(transport, 'POST', `${memberLogsPath}${part}${logQuery(options)}`, `logs ${part} of ${name}`);
}

async function* logOfNode(cluster: Target, part: NodePart, options: LogsOptions): AsyncGenerator<Bytes> {
  const nodes = (await listNodes(cluster)).map(({ metadata }) => ({ name: metadata.name ?? '' }));
  const { name } = pick(nodes, options.node, 'node');
  const path = `/api/v1/nodes/${name}/proxy/${nodeLogsRoot}/${part}${logQuery(options)}`;
  yield* stream(connect(cluster), 'GET', path, `logs ${part} of ${name}`);
}

async function* stream(transport: HttpTransport, method: string, path: string, what: string): AsyncGenerator<Bytes> {
  const there = 'Run ./trireme logs on that machine';
  try {
    const { status, body } = await transport.request({ method, path, headers: {} }).catch((cause: unknown) => {
      throw new CodedError('no-log', `${what}: ${messageOf(cause)}. ${there}, or journalctl`, { cause });
    });
    if (status === 200) return yield* body instanceof Uint8Array ? [body] : body;
    const text = fromUtf8((await readBody(body, 64 * 1024)) ?? new Uint8Array()).trim();
    const why = text.startsWith('{') ? (JSON.parse(text) as { message?: string }).message : text;
    if (status === 404)
      throw new CodedError('no-log', `${what}: its release does not serve logs. Read them on its machine`);
    throw new CodedError('no-log', `${what}: ${why}${status >= 500 ? `. ${there}` : ''}`);
  } finally {
    await transport.close?.();
  }
}
