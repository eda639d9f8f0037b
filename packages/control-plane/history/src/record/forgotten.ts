import { fromUtf8, utf8 } from '@trireme/base';
import { type KeyValue, type Kv, prefixEnd } from '@trireme/ports';
import type { Row } from '../files/block.ts';
import { forgottenPrefix, type Place } from '../keys.ts';

/** An order outlives the history by this time, for members that were down. */
const graceSeconds = 90 * 86_400;
const maxTtlSeconds = 10 * 365 * 86_400;

/** The orders to forget objects. They are keys in the store, so a member that is down now finds them later. */
export class Forgotten {
  readonly resources = new Set<string>();
  /** Changes with every new order. */
  version = '';
  readonly #orders = new Map<string, { readonly era: number; readonly revision: number }>();
  #newestRevision = 0;

  /** Returns the revision of the order. */
  static async order(kv: Kv, { resource, path }: Place, era: number, maxAgeMs: number): Promise<number> {
    const { id: lease } = await kv.leaseGrant({
      ttlSeconds: Math.min(maxTtlSeconds, Math.ceil(maxAgeMs / 1000) + graceSeconds),
    });
    const request = { key: utf8(`${forgottenPrefix}${resource}/${path}`), value: utf8(String(era)), lease };
    return (await kv.txn({ success: [{ type: 'put', request }] })).header.revision;
  }

  async load(kv: Kv): Promise<void> {
    const key = utf8(forgottenPrefix);
    const { kvs } = await kv.range({ key, rangeEnd: prefixEnd(key) });
    for (const found of kvs) this.add(found);
  }

  add({ key, value, modRevision: revision }: KeyValue): void {
    const id = fromUtf8(key).slice(forgottenPrefix.length);
    const era = Number(fromUtf8(value));
    const known = this.#orders.get(id);
    if (known && (known.era - era || known.revision - revision) >= 0) return;
    this.#orders.set(id, { era, revision });
    this.resources.add(id.split('/', 2).join('/'));
    this.#newestRevision = Math.max(this.#newestRevision, revision);
    this.version = `${this.#orders.size}-${this.#newestRevision}`;
  }

  /** True if the row, in a segment that begins at `start`, is forgotten. A later snapshot has the object only if it still existed. */
  has(start: { readonly era: number; readonly fromRevision: number }, { resource, path, revision }: Row): boolean {
    const order = this.resources.has(resource) ? this.#orders.get(`${resource}/${path}`) : undefined;
    if (!order || start.era !== order.era) return order !== undefined && start.era < order.era;
    return start.fromRevision < order.revision && revision <= order.revision;
  }

  /** True if an order is newer than the start of this segment. */
  concerns({ era, fromRevision }: { readonly era: number; readonly fromRevision: number }): boolean {
    return [...this.#orders.values()].some((order) => (order.era - era || order.revision - fromRevision) > 0);
  }
}
