import { fromUtf8, messageOf, utf8 } from '@trireme/base';
import { type Kv, sleep, type World } from '@trireme/ports';
import { ipaddresses } from '@trireme/schema/resources';
import { formerPrefix, formerReservations } from '../admission/plugins/service-addresses/former-reservations.ts';
import { storedIpAddress } from '../admission/plugins/service-addresses/ip-address-object.ts';
import { objectKey } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';
import type { StoredObject } from '../store/stored-object.ts';

export interface MigrationDeps extends World {
  readonly kv: Kv;
  readonly feed: ObjectFeed;
  readonly signal: AbortSignal;
}

/**
 * Turns reservations of former versions into IPAddress objects. Resolves when the caches show them. Several
 * members may do this at once.
 */
export async function migrateClusterIps(deps: MigrationDeps): Promise<void> {
  const { feed, signal, time, logger } = deps;
  while (!signal.aborted) {
    const reservations = formerReservations(feed);
    if (reservations.length === 0) return;
    try {
      for (const reservation of reservations)
        await migrate(deps, reservation, reservation.key.slice(formerPrefix.length));
      await feed.whenCurrent();
    } catch (error) {
      logger.log('warn', 'could not convert the reservations of cluster IPs, retrying', { error: messageOf(error) });
      await sleep(time, 1000, signal);
    }
  }
}

async function migrate(deps: MigrationDeps, { key, raw, revision }: StoredObject, address: string): Promise<void> {
  const { owner } = JSON.parse(fromUtf8(raw)) as { readonly owner: string };
  const addressKey = utf8(objectKey(ipaddresses, undefined, address));
  const remove = { type: 'delete-range', request: { key: utf8(key) } } as const;
  const value = utf8(storedIpAddress(deps, address, owner));
  await deps.kv.txn({
    // Fails if another member has converted the reservation, or its Service was deleted.
    compare: [{ key: utf8(key), target: 'mod', result: 'equal', value: revision }],
    success: [{ type: 'put', request: { key: addressKey, value } }, remove],
  });
}
