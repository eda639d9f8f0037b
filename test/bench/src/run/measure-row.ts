import { join } from 'node:path';
import type { Endpoint } from '../load/connection.ts';
import type { Job } from '../load/jobs.ts';
import type { Measurement, WatchedProcesses, WindowTimes } from '../load/window.ts';
import { type Row, rowOf } from '../report/report.ts';
import type { Running, Sides } from './contender.ts';
import type { Release } from './release.ts';
import { type Session, settle } from './session.ts';

/** Parameters of every measuring job. */
export type MeasuredJob = { readonly endpoints: readonly Endpoint[] } & WindowTimes & WatchedProcesses;

export interface Rounds {
  readonly work: string;
  readonly clients: number;
  readonly rounds: number;
  readonly seconds: number;
  readonly warmSeconds: number;
  /** Set if the peer is another release. */
  readonly against?: Release | undefined;
  /** The generator's job for one side. */
  job(common: MeasuredJob): Job;
  /** The time for work of the job before and after the measurement. */
  readonly marginMs?: number;
  /** Runs after each measurement and is not counted. */
  after?(side: Running): Promise<void>;
}

const marginMs = 40_000;

/**
 * Measures one row; each round starts when both sides are idle. Different programs alternate. Two releases run at the same time:
 * the speed of a shared machine changes by a third within seconds, which would hide a difference of a tenth.
 */
export async function measureRow(session: Session, sides: Sides, plan: Rounds): Promise<Row> {
  const seen: Record<Running['role'], Measurement[]> = { ours: [], peer: [] };
  const { work, clients } = plan;
  const times = { measureMs: plan.seconds * 1000, warmMs: plan.warmSeconds * 1000 };
  const all = sides.filter((side) => side !== undefined);
  const measure = async (side: Running, round: number, idle: readonly Running[]): Promise<void> => {
    const what = `${work}, ${clients} clients, round ${round}, ${side.title}`;
    const pathOf = (isOurs: boolean) =>
      join(session.workshop.directory, encodeURIComponent(`${work}-${clients}-${round}-${isOurs}`));
    const partners = plan.against && { own: pathOf(side.role === 'ours'), other: pathOf(side.role !== 'ours') };
    const job = async (): Promise<Job> =>
      plan.job({
        ...times,
        partners,
        endpoints: await endpointsOf(side),
        pids: pidsOf([side]),
        idlePids: pidsOf(idle),
      });
    const done = await session.attempt(what, job, times.measureMs + times.warmMs + (plan.marginMs ?? marginMs));
    if (!done?.measurement) return;
    seen[side.role].push(done.measurement);
    session.say(`${what}: ${Math.round(done.measurement.opsPerSecond)}/s`);
    await session.guard(`after ${what}`, async () => plan.after?.(side));
  };
  for (let round = 1; round <= plan.rounds; round++) {
    for (const working of plan.against ? [all] : all.map((side) => [side])) {
      await settle(() => pidsOf(all));
      const idle = all.filter((side) => !working.includes(side));
      await Promise.all(working.map((side) => measure(side, round, idle)));
    }
  }
  return rowOf(work, clients, seen.ours, seen.peer);
}

const pidsOf = (sides: readonly Running[]): number[] => sides.flatMap(({ cluster }) => cluster.pids());

export function describeRounds(plan: Pick<Rounds, 'against' | 'rounds' | 'seconds' | 'warmSeconds'>): string {
  return `The sides ${plan.against ? 'run at the same time' : 'alternate'}, ${plan.rounds} round(s) of ${plan.seconds} s after ${plan.warmSeconds} s of warm-up; medians of the rounds.`;
}

export async function endpointsOf({ cluster }: Running): Promise<readonly Endpoint[]> {
  return (await cluster.members()).map(({ endpoint }) => endpoint);
}
