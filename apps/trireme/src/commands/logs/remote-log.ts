import {
  logQuery,
  type MemberPart,
  memberLogsPath,
  type NodePart,
  nodeLogsRoot,
} from '@trireme/adapter-installation/logs';
import { type Bytes, CodedError, fromUtf8, messageOf } from '@trireme/base';
import { type HttpTransport, readBody } from '@trireme/ports';
import { findMembers, listNodes } from '@trireme/status';
import { connect, type Target } from '@trireme/target';
import type { LogsOptions } from './command-options.ts';
import { pick } from './pick.ts';

export async function* logOfMember(cluster: Target, part: MemberPart, options: LogsOptions): AsyncGenerator<Bytes> {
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

export async function* logOfNode(cluster: Target, part: NodePart, options: LogsOptions): AsyncGenerator<Bytes> {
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
