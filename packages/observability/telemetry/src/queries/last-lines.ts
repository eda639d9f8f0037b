import { createHeap } from '@trireme/base';
import type { LogLine } from '../logs.ts';
import { byTime } from './merge-logs.ts';

/** Collects the newest lines, in bounded memory. */
export interface LastLines {
  /** Lines are sorted by time, then by `rank`, then by the order in which they were added. */
  add(lines: readonly LogLine[], rank?: number): void;
  /** Older lines are not wanted any more. Undefined while there is room. */
  readonly oldest: string | undefined;
  /** Says why there are fewer lines than were asked for, if the limit of memory is the reason. */
  readonly shortfall: string | undefined;
  /** Oldest first. */
  batches(): Iterable<readonly LogLine[]>;
}

const maxBytes = 16 * 2 ** 20;
/** Beside its text. */
const lineBytes = 100;
const batchLines = 200;

interface Entry {
  readonly line: LogLine;
  readonly rank: number;
  readonly order: number;
}

export function createLastLines(count: number): LastLines {
  const heap = createHeap<Entry>((a, b) => (byTime(a.line, b.line) || a.rank - b.rank || a.order - b.order) < 0);
  let [order, bytes] = [0, 0];
  /** Lines up to this time were dropped for their size. A short older line must not take their place. */
  let cut: string | undefined;
  return {
    add(lines, rank = 0) {
      for (const line of lines) {
        if (cut !== undefined && line.time < cut) continue;
        heap.push({ line, rank, order: order++ });
        bytes += line.text.length + lineBytes;
        while (heap.size > count || bytes > maxBytes) {
          const dropped = (heap.pop() as Entry).line;
          bytes -= dropped.text.length + lineBytes;
          if (heap.size < count) cut = dropped.time;
        }
      }
    },
    get oldest() {
      return heap.size >= count ? heap.peek()?.line.time : cut;
    },
    get shortfall() {
      const isShort = cut !== undefined && heap.size < count;
      return isShort
        ? `the last ${count} lines exceed 16 MiB, so older ones are left out; use since instead of tail`
        : undefined;
    },
    *batches() {
      while (heap.size > 0)
        yield Array.from({ length: Math.min(batchLines, heap.size) }, () => (heap.pop() as Entry).line);
    },
  };
}
