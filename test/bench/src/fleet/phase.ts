import { now } from '../load/closed-loops.ts';
import { Histogram } from '../load/histogram.ts';
import type { ProcessUsage } from './control-planes.ts';
import type { Fleet } from './fleet.ts';

/** The figures of a span of time. */
export interface Phase {
  readonly seconds: number;
  /** With the CPU of this span. A process that has ended has no memory. */
  readonly processes: readonly ProcessUsage[];
  readonly cpuMs: number;
  readonly memoryMb: number;
  readonly peakMemoryMb: number;
  readonly generatorCpuMs: number;
  readonly leaseP99Ms: number;
  /** How much each count grew. */
  readonly counts: Fleet['counts'];
}

export interface Stage {
  readonly fleet: Fleet;
  usage(): readonly ProcessUsage[];
  say(line: string): void;
}

const progressMs = 10_000;

/** Measures `work`, and prints its progress. */
export async function runPhase(stage: Stage, name: string, work: () => Promise<unknown>): Promise<Phase> {
  const { fleet, say } = stage;
  const pids = stage.usage().map((each) => `${each.name}=${each.pid}`);
  say(`phase ${name} starts: ${pids.join(' ')} generator=${process.pid}`);
  const startMs = now();
  const finish = beginSpan(stage);
  let finishStep = beginSpan(stage);
  const timer = setInterval(() => {
    say(`  ${name} at ${((now() - startMs) / 1000).toFixed(0)} s: ${describe(finishStep(), fleet)}`);
    finishStep = beginSpan(stage);
  }, progressMs);
  let phase: Phase;
  try {
    await work();
  } finally {
    clearInterval(timer);
    finishStep();
    phase = finish();
    say(`phase ${name} took ${phase.seconds.toFixed(1)} s: ${describe(phase, fleet)}`);
  }
  return phase;
}

const sumOf = (processes: readonly ProcessUsage[], key: 'cpuMs' | 'memoryMb'): number =>
  processes.reduce((sum, each) => sum + each[key], 0);

function beginSpan({ fleet, usage }: Stage): () => Phase {
  const [startMs, own, before, renewals] = [now(), process.cpuUsage(), { ...fleet.counts }, new Histogram()];
  const cpuBefore = new Map(usage().map(({ pid, cpuMs }) => [pid, cpuMs]));
  const seen = new Map<number, ProcessUsage>();
  let peakMemoryMb = 0;
  const sample = (): void => {
    for (const [pid, each] of seen) seen.set(pid, { ...each, memoryMb: 0 });
    for (const each of usage()) seen.set(each.pid, { ...each, cpuMs: each.cpuMs - (cpuBefore.get(each.pid) ?? 0) });
    peakMemoryMb = Math.max(peakMemoryMb, sumOf([...seen.values()], 'memoryMb'));
  };
  const timer = setInterval(sample, 1000);
  fleet.renewals.add(renewals);
  return () => {
    clearInterval(timer);
    fleet.renewals.delete(renewals);
    sample();
    const [processes, counts, { user, system }] = [[...seen.values()], { ...fleet.counts }, process.cpuUsage(own)];
    for (const key of Object.keys(counts) as (keyof typeof counts)[]) counts[key] -= before[key];
    return {
      ...{ seconds: (now() - startMs) / 1000, processes, counts, peakMemoryMb },
      ...{ cpuMs: sumOf(processes, 'cpuMs'), memoryMb: sumOf(processes, 'memoryMb') },
      ...{ generatorCpuMs: (user + system) / 1000, leaseP99Ms: renewals.quantile(0.99) },
    };
  };
}

function describe({ processes, counts, generatorCpuMs, leaseP99Ms }: Phase, fleet: Fleet): string {
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
  const grown = Object.entries({
    ...{ events: counts.events, lists: counts.lists, 'times Retry-After': counts.retries },
    ...{ 'turned NotReady': counts.turnedNotReady, evicted: counts.evicted },
    [`failed writes (${fleet.lastFailedWrite})`]: counts.failedWrites,
  });
  return [
    `${fleet.counts.nodes} nodes, ${fleet.counts.openWatches} watches, ${fleet.counts.started} pods`,
    ...processes.map(({ name, cpuMs, memoryMb }) => `${name} ${seconds(cpuMs)} ${memoryMb.toFixed(0)} MB`),
    `generator ${seconds(generatorCpuMs)}`,
    `Lease p99 ${leaseP99Ms.toFixed(0)} ms`,
    ...grown.filter(([, count]) => count > 0).map(([what, count]) => `${count} ${what}`),
  ].join('; ');
}
