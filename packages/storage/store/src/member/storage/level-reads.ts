import type { Bytes } from '@trireme/base';
import type { StateLevel, StateLevelRange, StateLevelSnapshot } from '@trireme/ports';

/** The most that one read of the database returns, so that it fits one turn. */
const batchEntries = 1000;
const batchBytes = 256 << 10;

export type LevelEntries = readonly (readonly [key: Bytes, value: Bytes])[];

/** Reads a range in order, in batches that each fit one turn. */
export async function* readRange(
  level: StateLevel,
  range: StateLevelRange,
  snapshot?: StateLevelSnapshot,
): AsyncGenerator<LevelEntries> {
  const iterator = level.iterator({ ...range, ...(snapshot && { snapshot }), highWaterMarkBytes: batchBytes });
  let reading: Promise<unknown> | undefined;
  try {
    for (let next = iterator.nextv(batchEntries); ; ) {
      const entries = await next;
      if (entries.length === 0) return;
      // Another thread reads the next batch while the caller handles this one.
      next = iterator.nextv(batchEntries);
      reading = next.catch(() => undefined);
      yield entries;
    }
  } finally {
    await reading;
    await iterator.close();
  }
}

/** Reads the first batch of a range. No iterator stays open, however long the caller pauses. */
export async function readBatch(level: StateLevel, range: StateLevelRange): Promise<LevelEntries> {
  const iterator = level.iterator({ ...range, highWaterMarkBytes: batchBytes });
  try {
    return await iterator.nextv(batchEntries);
  } finally {
    await iterator.close();
  }
}

/** Whether the database failed because its own files are damaged. It may still read other parts. */
export function isUnreadable(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ('code' in error && error.code === 'LEVEL_CORRUPTION') || isUnreadable(error.cause);
}

export async function lastKey(level: StateLevel, range: StateLevelRange): Promise<Bytes | undefined> {
  const [key] = await level.keys({ ...range, reverse: true, limit: 1 }).all();
  return key;
}
