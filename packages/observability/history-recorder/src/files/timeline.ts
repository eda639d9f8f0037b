import type { SegmentInfo, SegmentStart } from '../ports.ts';

/** The share of a segment in the history. Segments from other members overlap their neighbours. */
export interface Span extends SegmentStart {
  readonly toRevision: number;
  readonly untilMs: number;
}

export interface Period {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export const compareStarts = (a: SegmentStart, b: SegmentStart): number =>
  a.era - b.era || a.fromRevision - b.fromRevision;

/** A span for each of the sorted segments. */
export function spansOf(segments: readonly Span[]): Span[] {
  return segments.map((own, i) => {
    const next = segments[i + 1];
    if (next?.era !== own.era || next.fromRevision > own.toRevision) return own;
    // The next segment begins earlier only if the clock went back.
    const untilMs = next.sinceMs >= own.sinceMs ? next.sinceMs : own.untilMs;
    return { ...own, toRevision: next.fromRevision, untilMs };
  });
}

/** The index of the span with this time, or -1. Periods overlap after a wrong clock; the latest start wins. */
export function spanAtTime(spans: readonly Span[], timeMs: number): number {
  let found = -1;
  for (const [i, { sinceMs, untilMs }] of spans.entries()) {
    if (sinceMs <= timeMs && timeMs <= untilMs && sinceMs >= (spans[found]?.sinceMs ?? sinceMs)) found = i;
  }
  return found;
}

/** The periods within `range` that spans cover, in order and apart from each other. */
export function coveredPeriods(spans: readonly Period[], range: Period): Period[] {
  const periods: { sinceMs: number; untilMs: number }[] = [];
  for (const span of spans.toSorted((a, b) => a.sinceMs - b.sinceMs)) {
    const [sinceMs, untilMs] = [Math.max(span.sinceMs, range.sinceMs), Math.min(span.untilMs, range.untilMs)];
    if (sinceMs > untilMs) continue;
    const last = periods.at(-1);
    if (last && sinceMs <= last.untilMs) last.untilMs = Math.max(last.untilMs, untilMs);
    else periods.push({ sinceMs, untilMs });
  }
  return periods;
}

/** For each span, whether it is too old. One that a wrong clock dated in the future expires with its successor. */
export function expiredSpans(spans: readonly Span[], nowMs: number, maxAgeMs: number): boolean[] {
  const expired = spans.map(({ untilMs }) => untilMs < nowMs - maxAgeMs);
  for (let i = spans.length - 2; i >= 0; i--)
    expired[i] ||= (spans[i] as Span).untilMs > nowMs && expired[i + 1] === true;
  return expired;
}

/** True if `other` has revisions that the sorted segments lack. */
export function addsRevisions(own: readonly SegmentInfo[], other: SegmentInfo): boolean {
  let reached = other.fromRevision;
  for (const { era, fromRevision, toRevision } of own) {
    if (era !== other.era || fromRevision > reached || toRevision < reached) continue;
    reached = toRevision;
    if (reached >= other.toRevision) return false;
  }
  return true;
}
