import type { ApiCluster } from '../api/api-cluster.ts';
import { now } from '../load/closed-loops.ts';
import { sleep, until } from '../load/window.ts';
import { openWorkshop } from '../run/processes.ts';
import type { Session } from '../run/session.ts';
import { type ControlPlane, usageOf } from './control-planes.ts';
import { Fleet } from './fleet.ts';
import { replicas } from './objects.ts';
import { type Phase, runPhase, type Stage } from './phase.ts';

/** Every run deploys. */
export const fleetWorkloads = ['deploy', 'rest', 'restart'] as const;

export interface FleetSize {
  readonly nodes: number;
  readonly pods: number;
}

export interface FleetPlan {
  readonly only: readonly (typeof fleetWorkloads)[number][];
  /** The factor of all times in which the load only waits. */
  readonly scale: number;
}

/** A phase is absent if it was not asked for, or did not finish. */
export type FleetRun = { [Name in 'join' | 'deploy' | 'settle' | 'rest' | 'restart' | 'afterwards']?: Phase } & {
  storedEvents?: number;
};

/** So that a slow control plane is not judged by its queue. */
const mostWaitingPods = 1000;
const stallMs = 300_000;
/** Longer than the 50 s after which a silent node is NotReady. */
const observeMs = 90_000;
/** Longer than the 300 s for which a pod tolerates such a node. */
const evictionMs = 360_000;

/** Runs the load on a new control plane. A failure is noted in the session. */
export async function measureFleet(
  session: Session,
  plane: ControlPlane,
  plan: FleetPlan & FleetSize,
): Promise<FleetRun> {
  const { say } = session;
  const what = `${plane.title} with ${plan.nodes} nodes and ${plan.pods} pods`;
  const workshop = await openWorkshop(session.workshop.directory);
  const run: FleetRun = {};
  say(`starting ${what} in ${workshop.directory}`);
  await session.guard(what, async () => {
    const { cluster, ca } = await plane.start(workshop);
    const [member] = await cluster.members();
    if (!member) throw new Error('there is no member');
    const fleet = new Fleet(member.endpoint);
    const stage = { fleet, say, usage: () => usageOf(cluster.pids()) };
    try {
      run.join = await runPhase(stage, 'join', async () => {
        await fleet.join(ca, plan.nodes);
        await untilWatching(fleet);
        await sleep(10_000);
      });
      await withSameProcesses(stage, async () => {
        run.deploy = await runPhase(stage, 'deploy', () => deploy(fleet, plan.pods));
        run.settle = await runPhase(stage, 'settle', () => sleep(20_000 * plan.scale));
        run.storedEvents = await fleet.countEvents();
        if (plan.only.includes('rest')) run.rest = await runPhase(stage, 'rest', () => sleep(30_000 * plan.scale));
      });
      if (!plan.only.includes('restart')) return;
      run.restart = await runPhase(stage, 'restart', () => restart(stage, cluster));
      await withSameProcesses(stage, async () => {
        run.afterwards = await runPhase(stage, 'afterwards', async () => {
          await sleep(observeMs * plan.scale);
          await until(() => fleet.notReady.size === 0 && fleet.isWatching, evictionMs, fleet, 'make all nodes ready');
        });
      });
    } finally {
      fleet.close();
      await cluster.stop();
    }
  });
  await workshop.close();
  return run;
}

/** A server replaces its controllers if they end, which would hide a lack of memory. */
async function withSameProcesses({ fleet, usage }: Stage, work: () => Promise<void>): Promise<void> {
  const before = usage();
  const timer = setInterval(() => {
    const ended = before.find(({ pid }) => usageOf([pid]).length === 0);
    if (ended) fleet.failure ??= new Error(`the process ${ended.name} has ended`);
  }, 1000);
  await work().finally(() => clearInterval(timer));
  if (fleet.failure) throw fleet.failure;
}

async function deploy(fleet: Fleet, pods: number): Promise<void> {
  const untilRunning = (count: number): Promise<void> =>
    until(() => fleet.counts.started - fleet.counts.evicted >= count, stallMs, fleet, `start ${count} pods`);
  for (let created = 0; created < pods; created += replicas) {
    await untilRunning(created - mostWaitingPods + 1);
    await fleet.deploy(created / replicas, Math.min(replicas, pods - created));
  }
  await untilRunning(pods);
}

async function restart({ fleet, say }: Stage, cluster: ApiCluster): Promise<void> {
  const startMs = now();
  await cluster.restart();
  say(`  ready after ${(now() - startMs).toFixed(0)} ms, of which the start took ${cluster.startMs.toFixed(0)}`);
  await untilWatching(fleet);
}

/** A server accepts a watch before it says that the revision has expired, so the watches must stay open for a moment. */
function untilWatching(fleet: Fleet): Promise<void> {
  let sinceMs = now();
  const isSteady = (): boolean => {
    if (!fleet.isWatching) sinceMs = now();
    return now() - sinceMs > 250;
  };
  return until(isSteady, stallMs, fleet, 'open all watches');
}
