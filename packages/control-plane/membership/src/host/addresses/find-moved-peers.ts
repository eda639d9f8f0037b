import { bareHost, parseIp, urlHost } from '@trireme/base';
import type { Clock, Logger, PeerAddress, PeerTransport } from '@trireme/ports';
import { addressesPath, BadRequest, type FindMembersRequest } from '../../messages.ts';
import { json, type MemberRoute, readJson } from '../api/member-route.ts';

export interface FindingTransport extends PeerTransport {
  /** From now on, also looks for each peer at these IP addresses. */
  suggest(hosts: readonly string[]): void;
  /** The IP address from which the peer has last connected. */
  seenAt(id: bigint): string | undefined;
  /** The addresses of a peer that has lately kept changing between them, as two running copies of one member do. Otherwise empty. */
  copiesOf(id: bigint): readonly string[];
}

/** A member that moves, and moves back, makes fewer changes. */
const copyChanges = 6;
const copyWindowMs = 60_000;

/**
 * Reaches peers that have moved, so that they can store their new addresses. A peer that connects is also looked for at the
 * address of that connection. Certificates name members, so a wrong address costs only an attempt.
 */
export function findMovedPeers(
  transport: PeerTransport,
  { time, logger }: { readonly time: Clock; readonly logger: Logger },
): FindingTransport {
  const seenAt = new Map<bigint, string>();
  const changes = new Map<bigint, readonly { readonly host: string; readonly atMs: number }[]>();
  const copiesOf = (id: bigint): readonly string[] => {
    const recent = changes.get(id)?.filter(({ atMs }) => time.monotonic() - atMs < copyWindowMs) ?? [];
    return recent.length < copyChanges ? [] : [...new Set(recent.map(({ host }) => host))].sort();
  };
  let suggested: readonly string[] = [];
  let known: readonly PeerAddress[] = [];
  const everKnown = new Set<bigint>();
  const tell = (): void => {
    for (const { id } of known) everKnown.add(id);
    // A member that is behind may not know its leader yet, and must answer to catch up. Machines mostly use the same port.
    const strangers = [...seenAt].flatMap(([id, host]) =>
      known[0] && !everKnown.has(id) && !host.startsWith('127.') ? [{ id, url: urlAt(known[0].url, host) }] : [],
    );
    transport.setPeers([...known.map((peer) => withHosts(peer, seenAt.get(peer.id), suggested)), ...strangers]);
  };
  transport.onConnect?.((from, host) => {
    if (seenAt.get(from) === host || !parseIp(host)) return;
    seenAt.set(from, host);
    changes.set(from, [...(changes.get(from) ?? []), { host, atMs: time.monotonic() }].slice(-copyChanges));
    const peer = known.find(({ id }) => id === from);
    if (peer && !urlsOf(peer).some((url) => hostOf(url) === host))
      logger.log('info', 'a member has connected from another address', {
        peer: from,
        known: urlsOf(peer).join(),
        address: host,
      });
    tell();
  });
  return {
    ...transport,
    setPeers(peers) {
      known = peers;
      tell();
    },
    seenAt: (id) => seenAt.get(id),
    copiesOf,
    suggest(hosts) {
      suggested = hosts;
      tell();
    },
  };
}

/** Takes the new addresses of members from an administrator. It needs no majority. */
export function findMembersRoute(transport: Pick<FindingTransport, 'suggest'>): MemberRoute {
  return {
    method: 'POST',
    path: addressesPath,
    async answer(request) {
      const { addresses } = await readJson<FindMembersRequest>(request);
      const wrong = [addresses].flat().filter((address) => !parseIp(String(address)));
      if (wrong.length > 0)
        throw new BadRequest(`"${wrong[0]}" is no IP address. Give one like 10.0.0.2, without a port`);
      request.note({ addresses: String(addresses) });
      transport.suggest([addresses].flat());
      return json({});
    },
  };
}

/** The address from which the peer has connected comes first, and suggested addresses last. */
function withHosts(peer: PeerAddress, seen: string | undefined, suggested: readonly string[]): PeerAddress {
  const urls = urlsOf(peer);
  const at = (host: string): string => urls.find((each) => hostOf(each) === host) ?? urlAt(peer.url, host);
  const [url = peer.url, ...moreUrls] = new Set([...(seen ? [at(seen)] : []), ...urls, ...suggested.map(at)]);
  return { id: peer.id, url, moreUrls };
}

function urlsOf({ url, moreUrls = [] }: PeerAddress): readonly string[] {
  return [url, ...moreUrls];
}

/** The URL with another host. */
export function urlAt(url: string, host: string): string {
  return `https://${urlHost(host)}:${new URL(url).port || 443}`;
}

export function hostOf(url: string): string {
  return URL.canParse(url) ? bareHost(new URL(url).hostname) : '';
}
