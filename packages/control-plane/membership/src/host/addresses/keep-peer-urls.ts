import { hasCode, messageOf, parseIp } from '@trireme/base';
import type { CancelSignal, Logger, StoreMember, StoreMemberInfo, Time } from '@trireme/ports';
import { repeat } from '../repeat.ts';
import { type FindingTransport, hostOf, urlAt } from './find-moved-peers.ts';

export interface PeerUrlDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly store: Pick<StoreMember, 'id' | 'members' | 'updateMember'>;
  readonly peers: Pick<FindingTransport, 'seenAt'>;
}

/** A member that reaches the leader has stored its new address by then. */
const patienceMs = 5000;

/**
 * Keeps the stored peer URLs true until the signal aborts. Each member stores its own. A member that has moved cannot do so if the
 * leader has moved too, so another member adds the address at which it has seen it.
 */
export function keepPeerUrls(
  { time, logger, store, peers }: PeerUrlDeps,
  peerUrl: string,
  signal: CancelSignal,
): Promise<void> {
  let isAnnounced = false;
  /** When to add a URL. Each is added only once, because a member behind NAT never connects from its own address. */
  const dueMs = new Map<string, number>();

  const storeOwn = async ({ peerUrls }: StoreMemberInfo, others: readonly StoreMemberInfo[]): Promise<void> => {
    if (peerUrls.includes(peerUrl)) return;
    if (isLoopbackUrl(peerUrl) && others.some((each) => !each.peerUrls.some(isLoopbackUrl))) {
      const refusal = 'members on other machines cannot reach a loopback address, so they keep the former one';
      if (!isAnnounced) logger.log('warn', refusal, { former: peerUrls.join(), peerUrl });
      isAnnounced = true;
      return;
    }
    const news =
      'this member has a new address, and tells the others. If all have moved, run on one: ./trireme member find ADDRESS...';
    if (!isAnnounced) logger.log('warn', news, { former: peerUrls.join(), peerUrl });
    isAnnounced = true;
    try {
      await store.updateMember(store.id, { peerUrls: [peerUrl] });
      logger.log('info', 'stored the new address of this member', { peerUrl });
    } catch (error) {
      if (!hasCode(error, 'peer-url-exists')) throw error;
      // This frees the former URL. Otherwise members that have swapped their addresses would wait for each other.
      await store.updateMember(store.id, { peerUrls: [uniqueUrl(peerUrl, store.id)] });
    }
  };

  const storeSeen = async ({ id, peerUrls }: StoreMemberInfo): Promise<void> => {
    const [stored = ''] = peerUrls;
    const seen = peers.seenAt(id);
    if (!seen || seen.startsWith('127.') || !parseIp(hostOf(stored)) || peerUrls.map(hostOf).includes(seen)) return;
    const url = uniqueUrl(urlAt(stored, seen), id);
    const due = dueMs.get(url) ?? time.monotonic() + patienceMs;
    dueMs.set(url, due);
    if (time.monotonic() < due) return;
    await store.updateMember(id, { peerUrls: [stored, url] });
    dueMs.set(url, Number.POSITIVE_INFINITY);
  };

  const run = async (): Promise<void> => {
    const members = await store.members({ serializable: true });
    const others = members.filter(({ id }) => id !== store.id);
    await Promise.all(members.map((each) => (each.id === store.id ? storeOwn(each, others) : storeSeen(each))));
  };
  const onFailure = (error: unknown): void =>
    logger.log('debug', 'cannot store the address of a member yet', { error: messageOf(error) });
  return repeat(time, { everyMs: 1000, run, onFailure }, signal);
}

function isLoopbackUrl(url: string): boolean {
  return /^(127\.[\d.]+|::1|localhost)$/.test(hostOf(url));
}

/** The store refuses a URL that another member has. With a path, it differs and leads to the same port. */
function uniqueUrl(url: string, id: bigint): string {
  return `${url}/${id}`;
}
