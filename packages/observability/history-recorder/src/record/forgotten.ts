import { CodedError, fromUtf8, utf8 } from '@trireme/base';
import { type KeyValue, type Kv, type Op, prefixEnd } from '@trireme/ports';
import type { Row } from '../files/block.ts';
import { forgottenPrefix, keyOf, type Place, scopeOf } from '../keys.ts';
import type { SegmentStart } from '../ports.ts';

/** An order outlives the history by this time, for members that were down. */
const graceSeconds = 90 * 86_400;
const maxTtlSeconds = 10 * 365 * 86_400;
/** Orders stay in the store for months, and no quota counts them. */
const maxOrdersInNamespace = 1000;

/** The orders to forget objects. They are keys in the store, so a member that is down now finds them later. */
export class Forgotten {
  readonly resources = new Set<string>();
  /** Changes with every new order. */
  version = '';
  readonly #orders = new Map<string, { readonly era: number; readonly revision: number }>();
  #newestRevision = 0;
  /** For each era, the revision of the last order for an object that still existed. */
  readonly #existed = new Map<number, number>();

  static async order(kv: Kv, { resource, path }: Place, era: number, maxAgeMs: number): Promise<void> {
    const key = utf8(`${forgottenPrefix}${resource}/${path}`);
    const [earlier] = (await kv.range({ key })).kvs;
    const scope = scopeOf({ resource, path });
    const first = utf8(`${forgottenPrefix}${resource}/${scope}/`);
    const { count } = await kv.range({ key: first, rangeEnd: prefixEnd(first), countOnly: true });
    if (!earlier && count >= maxOrdersInNamespace)
      throw new CodedError(
        'too-many-orders',
        `forget ${path}: ${count} objects of namespace ${scope} were forgotten in the last months, which is the limit; wait until its past expires`,
      );
    const { id: lease } = await kv.leaseGrant({
      ttlSeconds: Math.min(maxTtlSeconds, Math.ceil(maxAgeMs / 1000) + graceSeconds),
    });
    const put = (state: string): Op[] => [{ type: 'put', request: { key, value: utf8(`${era} ${state}`), lease } }];
    await kv.txn({
      compare: [{ key: utf8(keyOf({ resource, path })), target: 'version', result: 'greater', value: 0 }],
      success: put('exists'),
      failure: put('deleted'),
    });
    // A lease that stays has no key, and expires.
    if (earlier?.lease) await kv.leaseRevoke(earlier.lease).catch(() => undefined);
  }

  async load(kv: Kv): Promise<void> {
    const key = utf8(forgottenPrefix);
    const { kvs } = await kv.range({ key, rangeEnd: prefixEnd(key) });
    for (const found of kvs) this.add(found);
  }

  add({ key, value, modRevision: revision }: KeyValue): void {
    const id = fromUtf8(key).slice(forgottenPrefix.length);
    const [eraText, state] = fromUtf8(value).split(' ');
    const era = Number(eraText);
    const known = this.#orders.get(id);
    if (known && (known.era - era || known.revision - revision) >= 0) return;
    this.#orders.set(id, { era, revision });
    if (state === 'exists') this.#existed.set(era, Math.max(revision, this.#existed.get(era) ?? 0));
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

  /** True if an order lies between the two starts. The later snapshot then has the present version of its object. */
  hasOrderBetween(earlier: SegmentStart, later: SegmentStart): boolean {
    return [...this.#orders.values()].some(
      ({ era, revision }) => era === later.era && earlier.fromRevision < revision && revision <= later.fromRevision,
    );
  }

  /** A snapshot at this revision or later is needed, for the present versions of forgotten objects that still exist. */
  snapshotRevision(era: number): number {
    return this.#existed.get(era) ?? 0;
  }
}
