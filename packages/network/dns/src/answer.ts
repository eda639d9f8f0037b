import { decodeQuery, encodeAnswer, type Query, udpLimitBytes } from './codec.ts';
import type { CustomDns } from './custom-dns.ts';
import { type Answer, type DnsRecord, refusal } from './records.ts';
import { resolve } from './resolve.ts';
import type { DnsView } from './view.ts';

export interface AnswerOptions {
  /** Default cluster.local. */
  readonly clusterDomain?: string | undefined;
  /** How long clients may cache an answer. Default 5, at most 30. */
  readonly ttlSeconds?: number | undefined;
  /** The server can forward queries. If not, it refuses names outside the cluster. Default false. */
  readonly forwards?: boolean | undefined;
  /** The view is complete. Until then names of the cluster get SERVFAIL, because NXDOMAIN would be cached. Default true. */
  readonly ready?: boolean | undefined;
  /** Hosts, zones and rewrites of the user. */
  readonly custom?: CustomDns | undefined;
}

/** What the server must do with a message. */
export type Reaction =
  | { readonly do: 'reply'; readonly query: Query; readonly message: Uint8Array }
  /** Forward the message unchanged. */
  | { readonly do: 'forward'; readonly query: Query; readonly limitBytes: number }
  /** `answer` ends with an alias to a name outside the cluster. Ask another server for `name`, and add its records. */
  | {
      readonly do: 'follow';
      readonly name: string;
      readonly query: Query;
      readonly answer: Answer;
      readonly limitBytes: number;
    }
  | { readonly do: 'ignore' };

const maxTtlSeconds = 30;
const plainUdpLimitBytes = 512;
const tcpLimitBytes = 65_535;

/** Decides how to react to one DNS message. */
export function answer(
  message: Uint8Array,
  transport: 'udp' | 'tcp',
  view: DnsView,
  options: AnswerOptions = {},
): Reaction {
  const decoded = decodeQuery(message);
  if (decoded.kind === 'ignore') return { do: 'ignore' };
  const { query } = decoded;
  const limitBytes = limitOf(query, transport);
  const reply = (made: Answer): Reaction => ({ do: 'reply', query, message: encodeAnswer(query, made, limitBytes) });
  if (decoded.kind === 'malformed') return reply(refusal('FORMERR'));
  if (query.opcode !== 0) return reply(refusal('NOTIMP'));
  if (query.edns && query.edns.version > 0) return reply(refusal('BADVERS'));
  if (query.class !== 'IN' || query.type === 'AXFR' || query.type === 'IXFR') return reply(refusal('REFUSED'));
  const { clusterDomain = 'cluster.local', ttlSeconds = 5, forwards = false, ready = true, custom } = options;
  const resolution = resolve(query, view, { clusterDomain, custom, ttlSeconds: Math.min(ttlSeconds, maxTtlSeconds) });
  if (!resolution) return forwards ? { do: 'forward', query, limitBytes } : reply(refusal('REFUSED'));
  if (!ready) return reply(refusal('SERVFAIL'));
  if (resolution.mayForward && forwards) return { do: 'forward', query, limitBytes };
  const rotated = { ...resolution.answer, answers: rotate(resolution.answer.answers, query.id) };
  const { leadsTo } = resolution;
  if (leadsTo !== undefined && forwards) return { do: 'follow', name: leadsTo, query, answer: rotated, limitBytes };
  return reply(rotated);
}

function limitOf({ edns }: Query, transport: 'udp' | 'tcp'): number {
  if (transport === 'tcp') return tcpLimitBytes;
  return edns ? Math.min(Math.max(edns.sizeBytes, plainUdpLimitBytes), udpLimitBytes) : plainUdpLimitBytes;
}

/** Spreads clients over the addresses, since many use the first one. The random id of the query selects it. */
function rotate(records: readonly DnsRecord[], id: number): readonly DnsRecord[] {
  const aliases = records.filter(({ type }) => type === 'CNAME');
  const rest = records.filter(({ type }) => type !== 'CNAME');
  if (rest.length < 2) return records;
  const start = id % rest.length;
  return [...aliases, ...rest.slice(start), ...rest.slice(0, start)];
}
