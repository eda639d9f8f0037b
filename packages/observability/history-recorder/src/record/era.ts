import { type Bytes, fromUtf8, utf8 } from '@trireme/base';
import { eraKey } from '../keys.ts';
import type { HistoryDeps, SegmentInfo } from '../ports.ts';

interface EraRecord {
  readonly era: number;
  readonly clusterId: string;
}

export function parseEra(value: Bytes | undefined): EraRecord | undefined {
  try {
    const record: EraRecord = JSON.parse(fromUtf8(value ?? new Uint8Array()));
    return Number.isSafeInteger(record.era) ? record : undefined;
  } catch {
    return undefined;
  }
}

export async function storedEra(kv: HistoryDeps['kv']): Promise<number> {
  return parseEra((await kv.range({ key: utf8(eraKey) })).kvs[0]?.value)?.era ?? 0;
}

/**
 * Returns the era of the store and its present revision. Begins a new era for all members if the store was restored: it then has
 * another cluster id, or is behind `last`, the newest segment of this member.
 */
export async function agreeOnEra(
  { kv, time }: Pick<HistoryDeps, 'kv' | 'time'>,
  last: SegmentInfo | undefined,
): Promise<{ readonly era: number; readonly revision: number }> {
  const key = utf8(eraKey);
  for (;;) {
    const { header, kvs } = await kv.range({ key });
    const found = parseEra(kvs[0]?.value);
    const clusterId = String(header.clusterId);
    const isBehind = last && found && (found.era - last.era || header.revision - last.toRevision) < 0;
    if (found?.clusterId === clusterId && !isBehind) return { era: found.era, revision: header.revision };
    const era = Math.max(Math.floor(time.now()), (found?.era ?? 0) + 1, (last?.era ?? 0) + 1);
    const answer = await kv.txn({
      compare: [{ key, target: 'mod', result: 'equal', value: kvs[0]?.modRevision ?? 0 }],
      success: [{ type: 'put', request: { key, value: utf8(JSON.stringify({ era, clusterId })) } }],
    });
    if (answer.succeeded) return { era, revision: answer.header.revision };
  }
}
