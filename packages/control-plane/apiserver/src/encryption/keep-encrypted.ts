import type { TaskGroup } from '@trireme/async';
import { fromUtf8, messageOf, utf8 } from '@trireme/base';
import { type Kv, type Logger, prefixEnd, sleep, type Time } from '@trireme/ports';
import { secrets } from '@trireme/schema/resources';
import type { ObjectFeed } from '../store/object-feed.ts';
import type { EncryptedStore } from './encrypt-store.ts';
import { outdatedIn, rewriteOutdated } from './rewrite-outdated.ts';
import { writeKeyRecord } from './store-encryption.ts';

export interface KeepEncryptedDeps {
  readonly feed: ObjectFeed;
  readonly time: Time;
  readonly logger: Logger;
  readonly tasks: TaskGroup;
}

/** Each member has a record below this prefix that lists the names of its keys. */
const membersPrefix = '/trireme/encryption/members/';
const everyMs = 5000;
/** With nothing left to do, a round only guards against a store that was restored under this server. */
const settledEveryMs = 60_000;

/**
 * Brings the cluster to its current key, in steps that are safe to repeat and to interrupt:
 * 1. Each member publishes the keys that it has. A member of an older version does not.
 * 2. When all members of the store have the current key, one of them names it in the record that guards all writes. The first key
 *    also waits until the upgrade is finalized.
 * 3. The leader of the store rewrites the Secrets that are not encrypted with it.
 * 4. When the history that needs the old key is compacted, the leader drops that key.
 * The returned promise resolves after the first round.
 */
export function keepEncrypted(
  deps: KeepEncryptedDeps,
  encryption: EncryptedStore,
  isFinalized = async (): Promise<boolean> => true,
): Promise<void> {
  const { time, logger, tasks } = deps;
  /** The revision at which the leader found all Secrets on the current key; 0: not yet. */
  let cleanRevision = 0;
  let settledUntilMs = 0;
  const round = async (): Promise<void> => {
    try {
      const wasSettled = isSettled(deps, encryption);
      if (wasSettled && time.monotonic() < settledUntilMs) return await encryption.kv.retryUnreadable();
      settledUntilMs = 0;
      await agreeOnKey(encryption, isFinalized);
      await encryption.kv.retryUnreadable();
      cleanRevision = (await isLeader(encryption.kv)) ? await leadRound(deps, encryption, cleanRevision) : 0;
      if (wasSettled) settledUntilMs = time.monotonic() + settledEveryMs;
    } catch (error) {
      logger.log('warn', 'could not check the encryption of the store, retrying', { error: messageOf(error) });
    }
  };
  const first = round();
  tasks.start('keeping the store encrypted', async (signal) => {
    await first;
    for (;;) {
      await sleep(time, everyMs, signal);
      if (signal.aborted) return encryption.close();
      await round();
    }
  });
  return first;
}

/** True if this member has only the key in use, and knows no Secret that needs rewriting. Asks no other member. */
function isSettled({ feed }: KeepEncryptedDeps, encryption: EncryptedStore): boolean {
  const { clusterKeys, configuration } = encryption;
  if (clusterKeys.names().join() !== clusterKeys.writeKey) return false;
  return configuration !== undefined || outdatedIn(encryption, feed.cache(secrets)).length === 0;
}

async function agreeOnKey(
  { kv, clusterKeys, options, refresh }: EncryptedStore,
  isFinalized: () => Promise<boolean>,
): Promise<void> {
  const { header } = await kv.status();
  const own = String(header.memberId);
  const names = clusterKeys.names();
  const [current = ''] = names;
  const known = await publishedKeys(kv);
  if (known.get(own) !== names.join()) {
    await kv.txn({
      success: [{ type: 'put', request: { key: utf8(membersPrefix + own), value: utf8(names.join()) } }],
    });
    known.set(own, names.join());
  }
  await refresh();
  if (clusterKeys.writeKey === current) return;
  if (clusterKeys.writeKey === '' && !(await isFinalized())) return;
  const members = (await options.memberIds?.()) ?? [own];
  if (!members.every((id) => known.get(id)?.split(',').includes(current))) return;
  await kv.txn({ success: [{ type: 'put', request: { key: writeKeyRecord, value: utf8(current) } }] });
  await refresh();
}

/** The names of each member's keys, by the member's id. */
export async function publishedKeys(kv: Kv): Promise<Map<string, string>> {
  const key = utf8(membersPrefix);
  const { kvs } = await kv.range({ key, rangeEnd: prefixEnd(key) });
  return new Map(kvs.map((found) => [fromUtf8(found.key).slice(membersPrefix.length), fromUtf8(found.value)]));
}

async function isLeader(kv: Kv): Promise<boolean> {
  const { header, leaderId } = await kv.status();
  return header.memberId === leaderId;
}

async function leadRound(
  { feed, logger }: KeepEncryptedDeps,
  encryption: EncryptedStore,
  cleanRevision: number,
): Promise<number> {
  const { clusterKeys, configuration, options, kv } = encryption;
  // With a configuration, the administrator decides when values are rewritten.
  if (configuration || clusterKeys.writeKey === '') return 0;
  const revision = await feed.whenCurrent();
  const rewritten = await rewriteOutdated(encryption, feed.cache(secrets));
  if (rewritten > 0) {
    logger.log('info', 'encrypted Secrets with the current key', { count: rewritten, key: clusterKeys.writeKey });
    return 0;
  }
  const hasOld = clusterKeys.names().length > 1 && options.ring().old !== undefined;
  if (!hasOld || clusterKeys.names()[0] !== clusterKeys.writeKey) return 0;
  if (cleanRevision > 0 && (await kv.status()).compactRevision >= cleanRevision) await options.dropOldKey?.(kv);
  return cleanRevision || revision;
}
