import { createHttpsTransport } from '@trireme/adapter-http';
import { isPeerListening } from '@trireme/adapter-peer';
import { clockOffsetOfDate, httpsUrl } from '@trireme/adapter-system';
import { livingMembers } from '@trireme/apiserver';
import { caBundle, peerCaBundle } from '@trireme/membership';
import { urlAt } from '@trireme/membership/host';
import { type Clock, type Kv, readBody, type StoreMemberInfo } from '@trireme/ports';
import type { Identity } from '../identify.ts';
import { reachableUrl } from '../relayed-nodes.ts';
import type { DiskMember } from '../start-disk-member.ts';

/** A scrape waits this long for the store and for other members. */
export const probeTimeoutMs = 1000;

export interface ProbedMember {
  readonly name: string | undefined;
  readonly url: string;
  /** The member's clock minus this one's. Undefined if it does not answer. */
  readonly clockOffsetMs: number | undefined;
}

/** Asks the API of all other members for the time. Needs no majority. */
export async function probeMembers(
  { time, kv, caPem }: { readonly time: Clock; readonly kv: Kv; readonly caPem: string },
  ownName: string,
): Promise<readonly ProbedMember[]> {
  const read = { serializable: true, signal: AbortSignal.timeout(probeTimeoutMs) };
  const members = await livingMembers(kv, read).catch(() => []);
  return Promise.all(
    members.map(async ({ name, ip, port }) => {
      const url = httpsUrl({ host: ip, port });
      return { name, url, clockOffsetMs: name === ownName ? 0 : await askTime(time, reachableUrl(url), caPem) };
    }),
  );
}

/** Whether a member answers at a stored address, or at the address from which it has last connected. */
export async function memberAnswers(
  { held, certificates }: Identity,
  { store, peers }: DiskMember,
  { id, peerUrls }: StoreMemberInfo,
): Promise<boolean> {
  if (id === store.id) return true;
  const [first = ''] = peerUrls;
  // The URL of a server on an etcd is that of its API.
  if (!peers) return (await askTime(certificates.time, first, caBundle(held.current()))) !== undefined;
  const seen = peers.seenAt(id);
  const urls = new Set([...peerUrls, ...(seen ? [urlAt(first, seen)] : [])]);
  const ask = (url: string) => isPeerListening(peerCaBundle(held.current()), id, url, 3 * probeTimeoutMs);
  return (await Promise.all([...urls].map(ask))).includes(true);
}

async function askTime(time: Clock, url: string, ca: string): Promise<number | undefined> {
  const transport = createHttpsTransport({ endpoints: [url], tls: { ca } });
  try {
    const sentMs = time.now();
    const signal = AbortSignal.timeout(probeTimeoutMs);
    const { headers, body } = await transport.request({ method: 'GET', path: '/livez/ping', headers: {}, signal });
    const offsetMs = clockOffsetOfDate(headers.date, { sentMs, receivedMs: time.now() });
    await readBody(body, 4096);
    return offsetMs;
  } catch {
    return undefined;
  } finally {
    await transport.close?.();
  }
}
