import { isStatus } from '@trireme/api-machinery';
import { readChanges } from '@trireme/history-client/host';
import type { Change } from '@trireme/history-client/wire';
import type { HttpTransport } from '@trireme/ports';
import type { Explanation } from '@trireme/why';
import { complaintsOf, hasComplaint } from '../complaint.ts';

export interface Onset {
  readonly revision: number;
  readonly time: string;
  /** What `why` said then. */
  readonly explanation: Explanation;
  /** True if `why` had no complaint at all shortly before. */
  readonly wasFine: boolean;
}

export interface OnsetSearch {
  readonly transport: HttpTransport;
  readonly complaint: string;
  /** Undefined: all namespaces. */
  readonly namespace: string | undefined;
  /** Throws NotFound if the object did not exist. */
  askAt(revision: number, time: string): Promise<Explanation>;
}

/** An object can have been broken, mended and broken again, so the latest writes are visited one by one. */
const singleSteps = 16;
const maxChanges = 20_000;

/**
 * The first revision at which `why` has the complaint that it has had since. `writes`: those of users, the newest first. 'earlier'
 * if the complaint is older than all of them, undefined if the past does not show it.
 */
export async function findOnset(
  search: OnsetSearch,
  writes: readonly Change[],
): Promise<Onset | 'earlier' | undefined> {
  let wasFine = false;
  const complaining = async (revision: number, time: string): Promise<Explanation | undefined> => {
    const explanation = await search.askAt(revision, time).catch((error: unknown) => {
      if (isStatus(error, 'NotFound') || isStatus(error, 'Gone') || isStatus(error, 'Expired')) return undefined;
      throw error;
    });
    wasFine ||= explanation !== undefined && !hasComplaint(explanation);
    return explanation && complaintsOf(explanation).includes(search.complaint) ? explanation : undefined;
  };
  const isFineBefore = async ({ revision, time }: Change): Promise<boolean> => !(await complaining(revision - 1, time));
  let [broken, fine] = [-1, 0];
  for (let step = 1; fine < writes.length && !(await isFineBefore(writes[fine] as Change)); ) {
    step = fine < singleSteps ? 1 : 2 * step;
    [broken, fine] = [fine, fine + step];
  }
  const at = broken + 1 + (await firstIndex(writes.slice(broken + 1, fine), isFineBefore));
  const [last, next] = [writes[at], writes[at - 1]];
  if (!last) return writes.length > 0 ? 'earlier' : undefined;

  const changes = [last];
  const since = new Date(Date.parse(last.time) - 1).toISOString();
  for await (const change of readChanges(search.transport, {
    since,
    until: next?.time,
    namespace: search.namespace,
    order: 'oldest',
  })) {
    if (change.revision > last.revision && change.revision < (next?.revision ?? Number.POSITIVE_INFINITY))
      changes.push(change);
    if (changes.length >= maxChanges) break;
  }
  const change =
    changes[await firstIndex(changes, async ({ revision, time }) => Boolean(await complaining(revision, time)))];
  // Events and time alone can make a complaint, and neither is among the changes.
  const [revision, time] = change ? [change.revision, change.time] : [(next?.revision ?? 0) - 1, next?.time];
  const explanation = time === undefined ? undefined : await complaining(revision, time);
  return explanation && time ? { revision, time, explanation, wasFine } : undefined;
}

/** Bisects. The length if the test holds for no item. */
async function firstIndex<T>(items: readonly T[], test: (item: T) => Promise<boolean>): Promise<number> {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (await test(items[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
