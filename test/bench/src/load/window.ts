import type { Histogram } from './histogram.ts';
import { announce, meetPartner, type Partners, whenEitherIsDone } from './partner.ts';
import { peakRssMb, resetPeakMemory, totalCpuUs } from './process-sample.ts';

/** Duration of the warm-up and of the measurement. */
export interface WindowTimes {
  readonly warmMs: number;
  readonly measureMs: number;
  /** Ends the measurement early, when there is nothing left to do. */
  readonly until?: Promise<void> | undefined;
  readonly partners?: Partners | undefined;
}

/** The processes to measure. */
export interface WatchedProcesses {
  /** The servers under load. */
  readonly pids: readonly number[];
  /** Processes of the other side, which should be idle. */
  readonly idlePids: readonly number[];
}

/** The results of one measurement. */
export interface Measurement {
  readonly operations: number;
  readonly seconds: number;
  readonly opsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  readonly cpuUsPerOp: number;
  /** Peak memory of the largest server process, and the sum of all peaks. */
  readonly rssMb: number;
  readonly rssSumMb: number;
  readonly errors: number;
  /** In cores. */
  readonly generatorCpu: number;
  readonly idleSideCpu: number;
}

/** Counters of the load during the measurement. */
export interface Counts {
  readonly latency: Histogram;
  errors: number;
  counting: boolean;
}

/** Warms up, measures for a while and returns the results. The load also runs before and after. */
export async function measureWindow(
  times: WindowTimes,
  watched: WatchedProcesses,
  counts: Counts,
): Promise<Measurement> {
  const { partners } = times;
  await meetPartner(partners);
  await sleep(times.warmMs);
  for (const pid of watched.pids) resetPeakMemory(pid);
  const own = process.cpuUsage();
  const cpuBefore = totalCpuUs(watched.pids);
  const idleBefore = totalCpuUs(watched.idlePids);
  const startMs = performance.now();
  counts.counting = true;
  await Promise.race([sleep(times.measureMs), times.until, partners && whenEitherIsDone(partners)].filter(Boolean));
  counts.counting = false;
  if (partners) announce(partners, 'done');
  const seconds = (performance.now() - startMs) / 1000;
  const used = process.cpuUsage(own);
  const cpu = totalCpuUs(watched.pids) - cpuBefore;
  const peaks = watched.pids.map(peakRssMb);
  const { latency } = counts;
  return {
    operations: latency.count,
    seconds,
    opsPerSecond: latency.count / seconds,
    p50Ms: latency.quantile(0.5),
    p99Ms: latency.quantile(0.99),
    maxMs: latency.maxMs,
    cpuUsPerOp: latency.count === 0 ? 0 : cpu / latency.count,
    rssMb: Math.max(0, ...peaks),
    rssSumMb: peaks.reduce((sum, peak) => sum + peak, 0),
    errors: counts.errors,
    generatorCpu: (used.user + used.system) / 1e6 / seconds,
    idleSideCpu: (totalCpuUs(watched.idlePids) - idleBefore) / 1e6 / seconds,
  };
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Polls `isDone`. Throws the failure of `run` as soon as it has one. */
export async function until(
  isDone: () => boolean,
  limitMs: number,
  run: { readonly failure?: Error | undefined },
  what: string,
): Promise<void> {
  for (const untilMs = performance.now() + limitMs; !run.failure && !isDone(); await sleep(5)) {
    if (performance.now() > untilMs) throw new Error(`${what}: not done in ${limitMs} ms`);
  }
  if (run.failure) throw run.failure;
}

export function drain(connections: readonly { readonly openCalls: number }[], limitMs: number): Promise<void> {
  return until(() => connections.every(({ openCalls }) => openCalls === 0), limitMs, {}, 'wait for the last answers');
}
