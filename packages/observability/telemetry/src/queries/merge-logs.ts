import { createHeap } from '@trireme/base';
import type { LogLine } from '../logs.ts';

/** Lines in the order of their times. An empty batch shows that a search goes on. */
export type LogBatches = AsyncIterable<readonly LogLine[]>;

interface LogSource {
  /** No line is older. The merge opens the source only when it has reached this time. */
  readonly since: string;
  open(): LogBatches;
}

interface Cursor {
  /** That of the next line, or the source's `since`. */
  time: string;
  readonly position: number;
  readonly source: LogSource;
  batches?: AsyncIterator<readonly LogLine[]>;
  lines: readonly LogLine[];
  at: number;
}

export function byTime(a: Pick<LogLine, 'time'>, b: Pick<LogLine, 'time'>): number {
  return a.time < b.time ? -1 : Number(a.time > b.time);
}

/** Merges by time, with one batch of each open source in memory. Each source keeps its own order; the earlier one wins a tie. */
export async function* mergeLogs(sources: readonly LogSource[]): AsyncGenerator<readonly LogLine[]> {
  const heap = createHeap<Cursor>((a, b) => (byTime(a, b) || a.position - b.position) < 0);
  const cursors = sources.map(
    (source, position): Cursor => ({ time: source.since, position, source, lines: [], at: 0 }),
  );
  for (const cursor of cursors) heap.push(cursor);
  let merged: LogLine[] = [];
  try {
    for (let cursor = heap.pop(); cursor; cursor = heap.pop()) {
      const line = cursor.lines[cursor.at++];
      if (line) merged.push(line);
      while (cursor.at >= cursor.lines.length) {
        yield merged;
        merged = [];
        cursor.batches ??= cursor.source.open()[Symbol.asyncIterator]();
        const next = await cursor.batches.next();
        [cursor.lines, cursor.at] = [next.done ? [] : next.value, 0];
        if (next.done) break;
      }
      const following = cursor.lines[cursor.at];
      if (!following) continue;
      cursor.time = following.time;
      heap.push(cursor);
    }
  } finally {
    await Promise.all(cursors.map(({ batches }) => batches?.return?.()));
  }
}
