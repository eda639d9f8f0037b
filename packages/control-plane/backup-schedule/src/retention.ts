import { dayMs } from '@trireme/base';
import { byPosition, type Copy } from './copy.ts';

/** Of the last `count` periods that have a copy, the newest copy stays. Weeks begin on Monday. */
const periods: readonly { readonly count: number; of(ms: number): number | string }[] = [
  { count: 7, of: (ms) => Math.floor(ms / dayMs) },
  { count: 4, of: (ms) => Math.floor((ms / dayMs + 3) / 7) },
  { count: 6, of: (ms) => new Date(ms).toISOString().slice(0, 7) },
];

/**
 * The copies that are no longer needed. Each member and each volume is a series of its own, so a stale server or an empty volume pushes
 * out no copy of another. Snapshots of other programs stay.
 */
export function copiesToForget(copies: readonly Copy[], keep: number, nowMs: number): readonly Copy[] {
  const own = copies.filter(({ tags }) => tags.member !== undefined || tags.claim !== undefined);
  const all = Map.groupBy(
    own.toSorted((a, b) => a.takenAtMs - b.takenAtMs),
    ({ host, tags }) => JSON.stringify([host, tags.member ?? Object.entries(tags).toSorted()]),
  );
  return [...all.values()].flatMap((series) => {
    const kept = new Set(copiesToKeep(series, keep, nowMs));
    return series.filter((copy) => !kept.has(copy));
  });
}

function copiesToKeep(series: readonly Copy[], keep: number, nowMs: number): readonly Copy[] {
  const whole = series.filter(({ isIncomplete }) => !isIncomplete);
  // Past and future are counted apart, so that a wrong clock deletes neither the newest nor the good ones.
  const past = whole.filter(({ takenAtMs }) => takenAtMs <= nowMs);
  const byTime = [past, whole.slice(past.length)].flatMap((part) => [
    ...part.slice(-keep),
    ...periods.flatMap(({ count, of }) =>
      [...new Map(part.map((copy) => [of(copy.takenAtMs), copy])).values()].slice(-count),
    ),
  ]);
  const best = byPosition(whole).slice(-keep);
  // The last incomplete copy may be about to get its receipt, or be all that a dying disk still gave.
  const lastWholeMs = past.at(-1)?.takenAtMs ?? 0;
  const incomplete = series.filter(({ isIncomplete, takenAtMs }) => isIncomplete && takenAtMs > lastWholeMs - dayMs);
  return [...byTime, ...best.map(({ copy }) => copy), ...incomplete.slice(-1)];
}
