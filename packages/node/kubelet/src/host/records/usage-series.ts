import type { UsageLevel, UsageSeries } from '@trireme/telemetry';
import { coarseStepSeconds, type NodeUsageItem, type PodFilter, type UsageGrid } from '@trireme/telemetry/queries';
import { type Reading, UsageTotals } from '../../records/usage-totals.ts';
import type { Subject } from './usage-segments.ts';
import type { UsageStore } from './usage-store.ts';

export interface SeriesQuery {
  readonly node: string;
  readonly level: UsageLevel;
  readonly pods: PodFilter;
  readonly grid: UsageGrid;
}

/** Series times steps. A query takes about 100 bytes of memory for each. */
const maxCells = 200_000;
/** What a series costs beside its steps. */
const leastCells = 40;

interface Collected {
  readonly totals: UsageTotals;
  /** That of the newest frame. */
  subject: Subject;
  newestSeconds: number;
}

type Batches = AsyncGenerator<readonly NodeUsageItem[]>;

/** Returns a function that puts the stored usage on a grid, and yields empty batches while it reads. Its calls share their memory. */
export function createUsageSeries(): (store: UsageStore, query: SeriesQuery) => Batches {
  let freeCells = 2 * maxCells;
  return async function* (store, query) {
    let taken = 0;
    const take = (cells: number): boolean => {
      if (cells > freeCells || taken + cells > maxCells) return false;
      [freeCells, taken] = [freeCells - cells, taken + cells];
      return true;
    };
    try {
      yield* usageSeries(store, query, take);
    } finally {
      freeCells += taken;
    }
  };
}

async function* usageSeries(store: UsageStore, query: SeriesQuery, take: (cells: number) => boolean): Batches {
  const { node, level, pods, grid } = query;
  const { startSeconds: sinceSeconds, stepSeconds, count } = grid;
  const problems = new Set<string>();
  const collected = new Map<string, Collected>();
  const wants = ({ pod, container }: Subject): boolean =>
    pod ? level === (container ? 'container' : 'pod') && pods.matches(pod) : level === 'node';
  const range = { sinceSeconds, untilSeconds: sinceSeconds + count * stepSeconds };
  const onDamage = (message: string): void => void problems.add(message);

  for await (const frame of store.read({ ...range, wants, onDamage }, stepSeconds % coarseStepSeconds === 0)) {
    const first = Math.floor((frame.startSeconds - sinceSeconds) / stepSeconds);
    const end = Math.min(count, Math.ceil((frame.startSeconds + frame.lengthSeconds - sinceSeconds) / stepSeconds));
    for (const [subject, reading] of frame.rows) {
      const key = `${subject.pod?.uid}/${subject.container}`;
      if (!collected.has(key) && !take(Math.max(count, leastCells))) {
        problems.add(
          'too many pods match, so older ones are left out; ask for fewer pods, fewer points or a shorter time',
        );
        continue;
      }
      const series = collected.get(key) ?? { totals: new UsageTotals(count), subject, newestSeconds: 0 };
      collected.set(key, series);
      if (frame.startSeconds >= series.newestSeconds)
        Object.assign(series, { subject, newestSeconds: frame.startSeconds });
      // A coarse frame can cover several steps. Its restarts count once.
      for (let step = Math.max(0, first); step < end; step++) {
        series.totals.add(step, step === first ? reading : (reading.with(-1, 0) as unknown as Reading));
      }
    }
    yield [];
  }
  for (const series of collected.values()) yield [seriesOf(node, series, count)];
  yield [...[...problems].map((message) => ({ unread: { node, message } })), { end: true }];
}

function seriesOf(node: string, { subject, totals }: Collected, count: number): UsageSeries {
  const { pod, container = '', requests, limits } = subject;
  const readings = Array.from({ length: count }, (_, step) => totals.at(step));
  const column = (field: number, convert = (value: number) => value) =>
    readings.map((reading) => {
      const value = reading?.[field];
      return typeof value === 'number' ? convert(value) : null;
    });
  const [cores, bytes] = [(micro: number) => micro / 1e6, (kib: number) => kib * 1024];
  return {
    namespace: pod?.namespace ?? '',
    pod: pod?.name ?? '',
    uid: pod?.uid ?? '',
    container,
    node,
    cpu: column(1, cores),
    cpuPeak: column(2, cores),
    memory: column(3, bytes),
    memoryPeak: column(4, bytes),
    networkReceived: column(5),
    networkSent: column(6),
    disk: column(7, bytes),
    restarts: column(8),
    requests,
    limits,
  };
}
