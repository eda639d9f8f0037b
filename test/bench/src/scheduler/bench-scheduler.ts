import { join } from 'node:path';
import { nodes, pods, priorityclasses } from '@trireme/schema/resources';
import { apiAlone, memberDirectory, startOurMembers } from '../api/our-members.ts';
import { describeEnvironment } from '../report/environment.ts';
import { type Demand, type Figure, type Report, type Row, rowOf, spreadOf } from '../report/report.ts';
import { connectAdministrator, sendAll } from '../run/administrator.ts';
import { openWorkshop, type Workshop } from '../run/processes.ts';
import { profileEnvironment } from '../run/profile.ts';
import { createSession, type Session, warnOfMachine } from '../run/session.ts';
import { measureScheduler, type SchedulerMeasurement, type Stage } from './measure-scheduler.ts';
import { namespace } from './pod-of.ts';
import { findKubeScheduler, ourScheduler, type Scheduler } from './schedulers.ts';
import {
  fullNodes,
  nodeAt,
  type PodGroup,
  type schedulerWorkloads,
  urgentClass,
  type Workload,
  workloads,
} from './workloads.ts';

export interface SchedulerBenchOptions {
  readonly only: typeof schedulerWorkloads;
  /** Factor of the numbers of nodes and pods. */
  readonly scale: number;
  /** The most measured pods of a workload. */
  readonly pods?: number | undefined;
  /** Directory with kube-scheduler. */
  readonly peer?: string | undefined;
  /** Directory for CPU profiles of our processes. */
  readonly profile?: string | undefined;
  /** Directory for the member's data. */
  readonly directory: string;
}

/** Our rate as a multiple of the peer's, at full size. */
const targetOf = (work: string): number => (work === 'pod-affinity' ? 10 : 3);

/** Measures our scheduler, and kube-scheduler if there is one, alternately on the same API server. */
export async function benchScheduler(options: SchedulerBenchOptions, say: (line: string) => void): Promise<Report> {
  const peer = await findKubeScheduler(options.peer, say);
  say(`peer: ${peer?.title ?? 'none, so only ours is measured. Name a directory with kube-scheduler by --peer'}`);
  const workshop = await openWorkshop(options.directory);
  const session = createSession(workshop, say);
  try {
    const environment = describeEnvironment(workshop.directory);
    await warnOfMachine(session);
    const stage = await startStage(workshop, options);
    const { rows, figures } = await measureAll(session, stage, peer, options);
    await stage.stop();
    return {
      benchmark: 'scheduler',
      date: new Date().toISOString(),
      contenders: { ours: 'trireme', peer: peer?.title },
      environment,
      method: [
        `One member with ${stage.nodes} Node objects. All pods wait before a new scheduler process starts.`,
        'An operation is a bound pod. Times count from the first write of a pod. CPU is that of the scheduler, with all events.',
      ],
      rows,
      figures,
      demands: options.scale === 1 ? rows.flatMap(judge) : [],
      warnings: session.warnings,
      failed: session.failed,
    };
  } finally {
    await workshop.close();
  }
}

async function startStage(workshop: Workshop, { scale, profile }: SchedulerBenchOptions) {
  // No controller creates ServiceAccounts or removes the taints of new nodes.
  const flags = [...apiAlone.flags, '--disable-admission-plugins', 'ServiceAccount,TaintNodesByCondition'];
  const cluster = await startOurMembers(workshop, [], { count: 1, flags, env: profileEnvironment(profile) });
  const [member] = await cluster.members();
  const url = `https://127.0.0.1:${member?.endpoint.port}`;
  const directory = memberDirectory(workshop, 0);
  const kubeconfig = join(directory, 'admin.kubeconfig');
  const client = connectAdministrator(kubeconfig, url);
  const count = Math.ceil(fullNodes * scale);
  await sendAll(count, (position) => client.resource(nodes).create(nodeAt(position)));
  await client
    .resource(priorityclasses)
    .create({ apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: urgentClass }, value: 10 });
  return { url, directory, kubeconfig, client, pids: cluster.pids(), nodes: count, stop: cluster.stop };
}

async function measureAll(session: Session, stage: Stage, peer: Scheduler | undefined, options: SchedulerBenchOptions) {
  const ours = ourScheduler(options.profile);
  const rows: Row[] = [];
  const figures: Figure[] = [];
  for (const work of options.only) {
    const workload = sized(workloads[work], options);
    session.say(`${work}: ${workload.measured.count} pods beside ${workload.placed.count}`);
    const measure = async (scheduler: Scheduler): Promise<SchedulerMeasurement[]> => {
      const run = () => measureScheduler(session, stage, scheduler, workload);
      const measured = await session.guard(`${work}, ${scheduler.title}`, run);
      return measured ? [measured] : [];
    };
    const [ofOurs, ofPeer] = [await measure(ours), peer ? await measure(peer) : []];
    await stage.client.resource(pods).deleteCollection({ namespace });
    const figure = (name: string, unit: string, field: keyof SchedulerMeasurement): Figure => ({
      name: `${work}: ${name}`,
      unit,
      ours: spreadOf(ofOurs.map((each) => each[field])),
      peer: spreadOf(ofPeer.map((each) => each[field])),
    });
    rows.push(rowOf(work, 1, ofOurs, ofPeer));
    figures.push(
      figure('time to the last binding', 's', 'seconds'),
      figure('time to the last event', 's', 'secondsWithEvents'),
      figure('CPU of the API server', 'us/pod', 'serverCpuUsPerPod'),
      figure('requests', '1/pod', 'requestsPerPod'),
    );
  }
  return { rows, figures };
}

function sized(workload: Workload, { scale, pods: most }: SchedulerBenchOptions): Workload {
  const resize = (group: PodGroup, limit = group.count): PodGroup => ({
    ...group,
    count: Math.ceil(Math.min(group.count * scale, limit)),
  });
  const { placed, hopeless, measured } = workload;
  return {
    ...workload,
    placed: resize(placed),
    measured: resize(measured, most),
    ...(hopeless && { hopeless: resize(hopeless) }),
  };
}

function judge({ work, ratio }: Row): Demand[] {
  const target = targetOf(work);
  if (ratio === null) return [];
  return [
    { text: `${work}: at least ${target} times the rate`, met: ratio >= target, seen: `${ratio.toFixed(2)} times` },
  ];
}
