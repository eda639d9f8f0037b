import type { CgroupLimitHits } from '@trireme/ports';
import { type ContainerEvidence, episodeGapMs, extendEpisode } from '@trireme/telemetry';
import type { ObservedContainer } from '../sync/observed.ts';

/** The kernel's counters have no times and end with a run, so the kubelet notes when they rise. */
export interface TrackedHits {
  readonly id: string;
  readonly counted: CgroupLimitHits;
  readonly evidence: ContainerEvidence;
}

/** A second of work. Fewer periods are added to the next sample. */
const leastPeriods = 10;
const leastPercent = 25;

export function trackHits(
  before: TrackedHits | undefined,
  { id, name, startedAtMs }: Pick<ObservedContainer, 'id' | 'name' | 'startedAtMs'>,
  now: CgroupLimitHits,
  nowMs: number,
): TrackedHits {
  // A kubelet that has just started cannot date the counts of an old container.
  const atStart = nowMs - startedAtMs > episodeGapMs ? now : { periods: 0, throttledPeriods: 0, oomKills: 0 };
  const counted = before?.id === id ? before.counted : atStart;
  const { memoryKills, throttling } = before?.evidence ?? {};
  const [kills, periods] = [now.oomKills - counted.oomKills, now.periods - counted.periods];
  const isMeasured = periods >= leastPeriods;
  const percent = isMeasured ? Math.round((100 * (now.throttledPeriods - counted.throttledPeriods)) / periods) : 0;
  return {
    id,
    counted: isMeasured ? now : { ...counted, oomKills: now.oomKills },
    evidence: {
      name,
      memoryKills: kills > 0 ? extendEpisode(memoryKills, nowMs, kills) : memoryKills,
      throttling:
        percent >= leastPercent ? { ...extendEpisode(throttling, nowMs), percent: Math.min(100, percent) } : throttling,
    },
  };
}
