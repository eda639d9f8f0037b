import { join } from 'node:path';
import { mustRun } from '@trireme/adapter-system';
import { peakRssMb, totalCpuUs } from '../load/process-sample.ts';
import { sleep } from '../load/window.ts';
import { describeEnvironment } from '../report/environment.ts';
import { judgeRegressions } from '../report/judge-regressions.ts';
import { type Figure, type Report, spreadOf } from '../report/report.ts';
import { countRequests, describeRequests, totalOf, untilEventsWritten } from '../run/administrator.ts';
import { openWorkshop } from '../run/processes.ts';
import { profileFlags } from '../run/profile.ts';
import type { Release } from '../run/release.ts';
import { createSession, type Session, settle, warnOfMachine } from '../run/session.ts';
import {
  type SimulatedCluster,
  type StartCluster,
  type Subject,
  startOneProcess,
  startProcesses,
} from './simulated-clusters.ts';
import { deleteNamespace, startDaemonSet, startDeployment, type Task } from './tasks.ts';

interface Workload {
  readonly start: StartCluster;
  readonly nodes: number;
  readonly task: Task;
  readonly count: number;
  /** Also measures the start of the cluster, and its CPU while it is idle for this time. */
  readonly idleMs?: number;
}

const workloads = {
  deployment: { start: startProcesses, nodes: 10, task: startDeployment, count: 1000 },
  'deployment-in-process': { start: startOneProcess, nodes: 10, task: startDeployment, count: 1000 },
  'large-deployment': { start: startOneProcess, nodes: 50, task: startDeployment, count: 5000 },
  namespace: { start: startProcesses, nodes: 0, task: deleteNamespace, count: 10_000 },
  // Each node renews its lease once in that time.
  nodes: { start: startOneProcess, nodes: 1000, task: startDaemonSet, count: 1000, idleMs: 10_000 },
} satisfies Record<string, Workload>;

export const controllerWorkloads = [...(Object.keys(workloads) as (keyof typeof workloads)[]), 'virtual-hour'] as const;
type WorkloadName = (typeof controllerWorkloads)[number];

export interface ControllersBenchOptions {
  readonly only: readonly WorkloadName[];
  readonly rounds: number;
  /** The peer. */
  readonly against?: Release | undefined;
  /** Factor of the numbers of nodes and objects. */
  readonly scale: number;
  /** Directory for CPU profiles of all processes. */
  readonly profile?: string | undefined;
  /** Directory for the clusters' data. */
  readonly directory: string;
}

/** Measures each workload on a new cluster. */
export async function benchControllers(options: ControllersBenchOptions, say: (line: string) => void): Promise<Report> {
  const workshop = await openWorkshop(options.directory);
  const session = createSession(workshop, say);
  try {
    const environment = describeEnvironment(workshop.directory);
    await warnOfMachine(session);
    const figures: Figure[] = [];
    const method = ['Real kubelets with simulated containers. CPU is user and system time of all processes.'];
    if (options.against) method.push('The sides run at the same time.');
    for (const name of options.only) {
      const { title, measure } = planOf(session, name, options.scale);
      method.push(`${name}: ${title}`);
      say(`${name}: ${title}`);
      figures.push(...(await measureSides(session, name, measure, options)));
    }
    const costs = figures.filter(({ name }) => /: (time|CPU)$/.test(name));
    return {
      benchmark: 'controllers',
      date: new Date().toISOString(),
      contenders: { ours: 'trireme', peer: options.against?.title },
      environment,
      method,
      rows: [],
      figures,
      demands: judgeRegressions([], costs),
      warnings: session.warnings,
      failed: session.failed,
    };
  } finally {
    await workshop.close();
  }
}

/** A figure of one round of one side. */
interface Reading {
  readonly name: string;
  readonly unit: string;
  readonly value: number;
}

/** `meetPeer` waits until the other side is ready too, or has failed. */
type Measure = (subject: Subject, meetPeer: () => Promise<unknown>) => Promise<Reading[]>;

function planOf(session: Session, name: WorkloadName, scale: number): { title: string; measure: Measure } {
  if (name === 'virtual-hour')
    return { title: 'three members and two nodes without work', measure: measureVirtualHour };
  const scaled = (size: number): number => Math.ceil(size * scale);
  const work = { ...workloads[name], nodes: scaled(workloads[name].nodes), count: scaled(workloads[name].count) };
  const form = work.start === startProcesses ? 'three members, separate processes' : 'all in one process';
  return {
    title: `${work.count} ${work.task.unit}s, ${work.nodes} nodes, ${form}`,
    measure: (subject, meetPeer) => measureWorkload(session, work, subject, meetPeer),
  };
}

/** Two releases run at the same time, so that changes in the machine's speed affect both. */
async function measureSides(
  session: Session,
  work: string,
  measure: Measure,
  { rounds, against, profile }: ControllersBenchOptions,
): Promise<Figure[]> {
  const [ours, peer]: [Reading[], Reading[]] = [[], []];
  const sides = [
    { what: work, subject: { profile }, readings: ours },
    ...(against ? [{ what: `${work}, ${against.title}`, subject: { release: against }, readings: peer }] : []),
  ];
  for (let round = 0; round < rounds; round++) {
    const runs = sides.map((side) => ({ ...side, ready: Promise.withResolvers<void>() }));
    const allReady = Promise.all(runs.map(({ ready }) => ready.promise));
    await Promise.all(
      runs.map(async ({ what, subject, readings, ready }) => {
        const meetPeer = () => {
          ready.resolve();
          return allReady;
        };
        readings.push(...((await session.guard(what, () => measure(subject, meetPeer))) ?? []));
        ready.resolve();
      }),
    );
  }
  return [...new Map(ours.map(({ name, unit }) => [name, unit]))].map(([name, unit]) => {
    const spread = (all: readonly Reading[]) =>
      spreadOf(all.flatMap((each) => (each.name === name ? [each.value] : [])));
    return { name: `${work}: ${name}`, unit, ours: spread(ours), peer: spread(peer) };
  });
}

async function measureVirtualHour({ release, profile }: Subject): Promise<Reading[]> {
  const script = join(import.meta.dirname, 'virtual-hour-process.ts');
  const args = [...(profile === undefined ? [] : profileFlags(profile)), script, release?.root ?? ''];
  const [seconds, cpuSeconds] = (await mustRun(process.execPath, args, { timeoutMs: 600_000 })).split(' ');
  return [figure('time', 's', Number(seconds)), figure('CPU', 's', Number(cpuSeconds))];
}

async function measureWorkload(
  session: Session,
  work: Workload,
  subject: Subject,
  meetPeer: () => Promise<unknown>,
): Promise<Reading[]> {
  const workshop = await openWorkshop(session.workshop.directory);
  try {
    const startMs = performance.now();
    const cluster = await work.start(workshop, work.nodes, subject);
    const pids = Object.values(cluster.parts).flat();
    const figures: Reading[] = [];
    await work.task.prepare?.(cluster.client, work.count);
    if (work.idleMs === undefined) await settle(() => pids);
    else {
      figures.push(figure('start of the cluster', 's', (performance.now() - startMs) / 1000));
      figures.push(await measureIdle(pids, work.idleMs));
    }
    await meetPeer();
    figures.push(...(await measureTask(session, cluster, work)));
    figures.push(figure('memory of the largest process', 'MB', Math.max(...pids.map(peakRssMb))));
    await work.task.check(cluster.client, work.count);
    await cluster.stop();
    return figures;
  } finally {
    await workshop.close();
  }
}

async function measureIdle(pids: readonly number[], idleMs: number): Promise<Reading> {
  const beforeUs = totalCpuUs(pids);
  await sleep(idleMs);
  return figure('CPU while idle', '% of a core', (100 * (totalCpuUs(pids) - beforeUs)) / (idleMs * 1000));
}

async function measureTask({ say }: Session, cluster: SimulatedCluster, { task, count }: Workload): Promise<Reading[]> {
  const before = await countRequests(cluster.servers);
  const parts = Object.entries(cluster.parts).map(([name, pids]) => ({ name, pids, beforeUs: totalCpuUs(pids) }));
  const startMs = performance.now();
  await task.run(cluster.client, count);
  const seconds = (performance.now() - startMs) / 1000;
  await untilEventsWritten(cluster.client);
  const cpu = parts.map(({ name, pids, beforeUs }) => ({ name, ms: (totalCpuUs(pids) - beforeUs) / 1000 / count }));
  const totalMs = cpu.reduce((sum, { ms }) => sum + ms, 0);
  const requests = await countRequests(cluster.servers, before);
  say(`  requests: ${describeRequests(requests)}`);
  return [
    figure('time', 's', seconds),
    figure('CPU', `ms/${task.unit}`, totalMs),
    ...(cpu.length > 1 ? cpu.map(({ name, ms }) => figure(`CPU of ${name}`, `ms/${task.unit}`, ms)) : []),
    figure('requests', `1/${task.unit}`, totalOf(requests) / count),
  ];
}

function figure(name: string, unit: string, value: number): Reading {
  return { name, unit, value };
}
