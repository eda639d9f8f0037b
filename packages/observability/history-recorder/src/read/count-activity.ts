import type { Block } from '../files/block.ts';
import { type ChangeFilter, ChangeSelector } from './change-filter.ts';
import type { SegmentView } from './segment-view.ts';

export interface Bucket {
  changes: number;
  rollouts: number;
  failures: number;
}

/** Buckets of this length or more take the counts of whole blocks, so a change can be counted up to a minute early. */
const coarseMs = 600_000;
const maxErrorMs = 65_000;

/** Counts the changes in `count` buckets of equal length. The filter's period is finite, and it names no object. */
export async function countActivity(
  views: readonly SegmentView[],
  filter: ChangeFilter,
  count: number,
): Promise<Bucket[]> {
  const { sinceMs, untilMs } = filter;
  const selector = new ChangeSelector(filter);
  const buckets = Array.from({ length: count }, (): Bucket => ({ changes: 0, rollouts: 0, failures: 0 }));
  const lengthMs = (untilMs - sinceMs) / count;
  const bucketAt = (timeMs: number): Bucket =>
    buckets[Math.min(count, Math.ceil((timeMs - sinceMs) / lengthMs)) - 1] as Bucket;
  const countsAsWhole = ({ span }: SegmentView, { firstMs, lastMs, toRevision }: Block): boolean =>
    firstMs > sinceMs &&
    lastMs <= untilMs &&
    toRevision <= span.toRevision &&
    (bucketAt(firstMs) === bucketAt(lastMs) || (lengthMs >= coarseMs && lastMs - firstMs <= maxErrorMs));
  const addRows = async (view: SegmentView, block: Block | 'pending'): Promise<void> => {
    for (const { timeMs, facts } of await selector.changes(view, block)) {
      const bucket = bucketAt(timeMs);
      bucket.changes++;
      bucket.rollouts += Number(facts.mark === 'rollout');
      bucket.failures += Number(facts.mark === 'failure');
    }
  };
  const addCounts = async ({ firstMs, parts }: Block): Promise<void> => {
    const bucket = bucketAt(firstMs);
    for (const part of parts) {
      for (const [, changes, statuses, rollouts, failures] of await selector.counts(part)) {
        bucket.changes += filter.hideStatus ? changes - statuses : changes;
        bucket.rollouts += rollouts;
        bucket.failures += failures;
      }
    }
  };
  for (const view of views) {
    for (const block of await selector.blocks(view)) {
      const isWhole = countsAsWhole(view, block) && (await selector.hasExactCounts(view, block));
      await (isWhole ? addCounts(block) : addRows(view, block));
    }
    await addRows(view, 'pending');
  }
  return buckets;
}
