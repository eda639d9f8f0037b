import type { HistoryLimits } from '../ports.ts';
import type { Block } from './block.ts';
import type { Segment } from './segment.ts';

/** The namespaces with the most bytes in each finished segment. Smaller ones cannot be the largest of the history. */
const largestIn = new WeakMap<Segment, ReadonlyMap<string, number>>();
const keptPerSegment = 32;

/** The bytes on disk by namespace, largest first. '' stands for the objects outside namespaces. */
export function bytesByScope(blocks: readonly Block[]): readonly (readonly [scope: string, bytes: number])[] {
  const sums = new Map<string, number>();
  for (const { counts, indexBytes, valueBytes } of blocks.flatMap(({ parts }) => parts)) {
    const weights = counts.map(([, changes, , , , rawBytes]) => rawBytes ?? changes + 1);
    const bytesPerWeight = (indexBytes + valueBytes) / weights.reduce((sum, weight) => sum + weight, 0);
    for (const [i, [scope]] of counts.entries())
      sums.set(scope, (sums.get(scope) ?? 0) + (weights[i] ?? 0) * bytesPerWeight);
  }
  return [...sums].sort((a, b) => b[1] - a[1]);
}

/**
 * The namespace that gives up its oldest past when the history is full, and the segment with that past. Undefined if the oldest
 * segment must go as a whole: no namespace stands out, or the largest has nothing before the last segment.
 */
export async function chooseShortening(
  segments: readonly Segment[],
  { maxBytes }: HistoryLimits,
): Promise<{ readonly scope: string; readonly segment: Segment } | undefined> {
  const totals = new Map<string, number>();
  const oldest = new Map<string, Segment>();
  for (const segment of segments) {
    // A damaged segment counts as empty, and goes in its turn.
    const sizes =
      largestIn.get(segment) ?? new Map(bytesByScope(await segment.blocks().catch(() => [])).slice(0, keptPerSegment));
    if (!segment.openBlocks) largestIn.set(segment, sizes);
    for (const [scope, bytes] of sizes) {
      totals.set(scope, (totals.get(scope) ?? 0) + bytes);
      if (!oldest.has(scope)) oldest.set(scope, segment);
    }
  }
  const [scope = '', bytes = 0] = [...totals].sort((a, b) => b[1] - a[1])[0] ?? [];
  const segment = oldest.get(scope);
  return scope === '' || bytes < maxBytes / 16 || !segment || segment === segments.at(-1)
    ? undefined
    : { scope, segment };
}

/**
 * True if the changes of `later` can follow those of `earlier` in one segment. That saves a snapshot. Without it, a busy namespace
 * would fill the history with the snapshots of the segments that it begins.
 */
export function canJoin(earlier: Segment, later: Segment, lacking: readonly string[], limits: HistoryLimits): boolean {
  const [a, b] = [earlier.info, later.info];
  return (
    a.era === b.era &&
    a.toRevision === b.fromRevision &&
    // A new segment begins up to a second before the end of the last one, and earlier only if the clock went back.
    b.sinceMs >= Math.max(a.sinceMs, a.untilMs - 1000) &&
    b.untilMs - a.sinceMs <= limits.maxAgeMs / 7 &&
    a.bytes < limits.maxBytes / 8 &&
    String(a.lacking?.toSorted()) === String(lacking.toSorted())
  );
}
