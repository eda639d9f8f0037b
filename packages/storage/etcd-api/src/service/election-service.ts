import type { Bytes } from '@trireme/base';
import type { CancelSignal, Header, KeyValue, Kv, KvEvent } from '@trireme/ports';
import { prefixEnd } from '@trireme/ports';
import {
  type CampaignRequestMessage,
  fromBigInt,
  headerToMessage,
  keyValueToMessage,
  type LeaderKeyMessage,
  type LeaderRequestMessage,
  ownBytes,
  type ProclaimRequestMessage,
  type ResignRequestMessage,
  toBigInt,
  toNumber,
} from '../mapping/index.ts';
import type { Access } from './access.ts';
import { plainFailure, type RpcMethod, type Send, streams, unary } from './rpc.ts';
import { changeValue, eventsOf, leaveLine, lineOf, type Place, SessionExpired, waitInLine } from './waiting-line.ts';

const notLeader = 'election: not leader';

/** The election service, for clients whose library has no elections. */
export function electionMethods({ kvOf }: Pick<Access, 'kvOf'>): readonly RpcMethod[] {
  const told = toldWith(kvOf);
  return [
    told('Campaign', async ({ name, lease, value }: CampaignRequestMessage, signal, kv) => {
      const request = { name: ownBytes(name), lease: toBigInt(lease), value: ownBytes(value) };
      const place = await waitInLine(kv, request, signal);
      const leader = { name, key: place.key, rev: place.createRevision, lease: fromBigInt(place.lease) };
      return { header: headerToMessage(place.header), leader };
    }),
    told('Proclaim', async ({ leader, value }: ProclaimRequestMessage, signal, kv) => {
      const header = await changeValue(kv, placeOf(leader), ownBytes(value), signal);
      if (!header) throw plainFailure(notLeader);
      return { header: headerToMessage(header) };
    }),
    told('Resign', async ({ leader }: ResignRequestMessage, signal, kv) => {
      return { header: headerToMessage(await leaveLine(kv, placeOf(leader), signal)) };
    }),
    told('Leader', async ({ name }: LeaderRequestMessage, signal, kv) => {
      const { header, leader } = await leaderOf(kv, lineOf(ownBytes(name)), signal);
      if (!leader) throw plainFailure('election: no leader');
      return { header: headerToMessage(header), kv: keyValueToMessage(leader) };
    }),
    streams(
      '/v3electionpb.Election/Observe',
      async (requests: AsyncIterable<LeaderRequestMessage>, send, signal, caller) => {
        for await (const { name } of requests) await observe(kvOf(caller), lineOf(ownBytes(name)), send, signal);
      },
    ),
  ];
}

/** Returns a function that creates methods, which report failures like etcd. */
function toldWith(kvOf: Access['kvOf']) {
  return <Request extends object>(
    name: string,
    handle: (request: Request, signal: CancelSignal, kv: Kv) => Promise<object>,
  ): RpcMethod =>
    unary(`/v3electionpb.Election/${name}`, (request: Request, signal, caller) =>
      handle(request, signal, kvOf(caller)).catch((error: unknown) => {
        throw plainFailure(error instanceof SessionExpired ? notLeader : error);
      }),
    );
}

function placeOf(leader: LeaderKeyMessage | null | undefined): Omit<Place, 'header'> {
  if (!leader) throw plainFailure('"leader" field must be provided');
  return { key: ownBytes(leader.key), createRevision: toNumber(leader.rev), lease: toBigInt(leader.lease) };
}

async function leaderOf(
  kv: Kv,
  line: Bytes,
  signal: CancelSignal,
): Promise<{ readonly header: Header; readonly leader: KeyValue | undefined }> {
  const request = { key: line, rangeEnd: prefixEnd(line), sort: { by: 'create' }, limit: 1 } as const;
  const { header, kvs } = await kv.range(request, { signal });
  return { header, leader: kvs[0] };
}

/** Sends the leader, each value that it proclaims, and each later leader, until the caller leaves. */
async function observe(kv: Kv, line: Bytes, send: Send, signal: CancelSignal): Promise<void> {
  while (!signal.aborted) {
    const { header, leader } = await leaderOf(kv, line, signal);
    const first = leader ?? (await firstPut(kv, line, header.revision + 1, signal))?.kv;
    if (!first) continue;
    const tell = (kv: KeyValue, revision: number): Promise<void> =>
      send({ header: headerToMessage({ ...header, revision }), kv: keyValueToMessage(kv) });
    const toldAt = leader ? header.revision : first.modRevision;
    await tell(first, toldAt);
    for await (const { type, kv: changed } of eventsOf(kv, { key: first.key, startRevision: toldAt + 1 }, signal)) {
      if (type === 'delete') break;
      await tell(changed, changed.modRevision);
    }
  }
}

async function firstPut(
  kv: Kv,
  line: Bytes,
  startRevision: number,
  signal: CancelSignal,
): Promise<KvEvent | undefined> {
  const request = { key: line, rangeEnd: prefixEnd(line), startRevision, filters: ['no-delete'] } as const;
  for await (const event of eventsOf(kv, request, signal)) return event;
  return undefined;
}
