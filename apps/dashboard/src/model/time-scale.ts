import { dayMs, hourMs, minuteMs } from './format.ts';

export interface TimeRange {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export const spans = [15 * minuteMs, hourMs, 6 * hourMs, dayMs, 7 * dayMs] as const;
export const bucketCount = 180;

/** The shortest span that holds the whole history, but at most a day. */
export const defaultSpan = (historyMs: number): number =>
  spans.find((span) => span * 1.05 >= Math.min(historyMs, dayMs)) ?? dayMs;

/** Ends now, or goes back by half spans until it holds the moment. It moves by whole buckets, so that bars keep their height. */
export function rangeOf(spanMs: number, nowMs: number, atMs = nowMs): TimeRange {
  const bucketMs = spanMs / bucketCount;
  const endMs = Math.ceil(nowMs / bucketMs) * bucketMs;
  const isInside = atMs >= endMs - spanMs;
  const untilMs = isInside ? endMs : Math.ceil(atMs / (spanMs / 2)) * (spanMs / 2) + spanMs / 4;
  return { sinceMs: untilMs - spanMs, untilMs };
}

export const shareOfRange = ({ sinceMs, untilMs }: TimeRange, ms: number): number =>
  Math.min(1, Math.max(0, (ms - sinceMs) / (untilMs - sinceMs)));

export const percentOf = (range: TimeRange, ms: number): string => `${(shareOfRange(range, ms) * 100).toFixed(2)}%`;

/** At most `most` round times of the local day. `offsetMs` is the distance of local time from UTC. */
export function ticksOf({ sinceMs, untilMs }: TimeRange, most: number, offsetMs: number): readonly number[] {
  const steps = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880].map((minutes) => minutes * minuteMs);
  const stepMs = steps.find((step) => (untilMs - sinceMs) / step <= most) ?? 7 * dayMs;
  const ticks: number[] = [];
  for (let ms = Math.ceil((sinceMs + offsetMs) / stepMs) * stepMs - offsetMs; ms <= untilMs; ms += stepMs)
    ticks.push(ms);
  return ticks;
}
