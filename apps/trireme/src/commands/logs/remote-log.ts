import {
  logQuery,
  type MemberPart,
  memberLogsPath,
  type NodePart,
  nodeLogsRoot,
} from '@trireme/adapter-installation/logs';
import { type Bytes, CodedError, fromUtf8, messageOf } from '@trireme/base';
import { type Cluster, transportTo, transportToMembers } from '@trireme/dev-cluster';
import { readMemberRecord } from '@trireme/membership/node';
import { type HttpTransport, readBody } from '@trireme/ports';
import { findMembers, listNodes } from '@trireme/status';
import type { LogsOptions } from './command-options.ts';
import { pick } from './pick.ts';

type Machines = Exclude<Cluster, { by: 'up' }>;

export async function* logOfMember(cluster: Machines, part: MemberPart, options: LogsOptions): AsyncGenerator<Bytes> {
  const { members } = await findMembers(cluster);
  const own = cluster.by === 'hand' ? readMemberRecord(cluster.dataDir)?.name : undefined;
  const { name, address } = pick(
    members,
    options.member ?? own ?? members.find(({ state }) => state !== 'silent')?.name,
    'member',
  );
  const transport = transportToMembers(cluster, [`https://${address}`]);
  yield* stream(transport, 'POST', `${memberLogsPath}${part}${logQuery(options)}`, `logs ${part} of ${name}`);
}

export async function* logOfNode(cluster: Machines, part: NodePart, options: LogsOptions): AsyncGenerator<Bytes> {
  const nodes = (await listNodes(cluster)).map(({ metadata }) => ({ name: metadata.name ?? '' }));
  const { name } = pick(nodes, options.node, 'node');
  const path = `/api/v1/nodes/${name}/proxy/${nodeLogsRoot}/${part}${logQuery(options)}`;
  yield* stream(transportTo(cluster), 'GET', path, `logs ${part} of ${name}`);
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
