import { atMost, type Demand, type Figure, spreadOf } from '../report/report.ts';
import type { FleetRun, FleetSize } from './measure-fleet.ts';
import type { Phase } from './phase.ts';

export interface FleetResult extends FleetSize {
  readonly ours: FleetRun;
  readonly peer?: FleetRun | undefined;
}

type Read = (run: FleetRun, pods: number) => number | undefined;

const cpuOf = (phase: Phase | undefined, pods: number, names = /./): number | undefined =>
  phase && phase.processes.reduce((sum, { name, cpuMs }) => sum + (names.test(name) ? cpuMs : 0), 0) / pods;
const sumOf = (key: keyof Phase['counts'], ...phases: readonly (Phase | undefined)[]): number | undefined =>
  phases[0] && phases.reduce((sum, phase) => sum + (phase?.counts[key] ?? 0), 0);

const measures = {
  time: ['deploy: time', 's', ({ deploy }) => deploy?.seconds],
  cpu: ['deploy: CPU for each pod', 'ms', ({ deploy }, pods) => cpuOf(deploy, pods)],
  serverCpu: ['  of API server and store', 'ms', ({ deploy }, pods) => cpuOf(deploy, pods, /server|etcd/)],
  loopsCpu: ['  of scheduler and controllers', 'ms', ({ deploy }, pods) => cpuOf(deploy, pods, /controller|scheduler/)],
  lateCpu: ['deploy: further CPU for each pod, to settle', 'ms', ({ settle }, pods) => cpuOf(settle, pods)],
  events: ['deploy: stored Events, after settling', 'events', ({ storedEvents }) => storedEvents],
  ownCpu: [
    "deploy: the generator's CPU for each pod",
    'ms',
    ({ deploy }, pods) => deploy && deploy.generatorCpuMs / pods,
  ],
  memory: ['deploy: memory at the end', 'MB', ({ deploy }) => deploy?.memoryMb],
  peak: [
    'deploy: peak of memory',
    'MB',
    ({ deploy, settle }) => deploy && Math.max(deploy.peakMemoryMb, settle?.peakMemoryMb ?? 0),
  ],
  lease: ['deploy: p99 of a Lease', 'ms', ({ deploy }) => deploy?.leaseP99Ms],
  notReady: [
    'deploy: turned NotReady',
    'nodes',
    (run) => sumOf('turnedNotReady', run.deploy, run.join, run.settle, run.rest),
  ],
  failed: ['deploy: failed writes', 'writes', ({ deploy }) => deploy?.counts.failedWrites],
  restCpu: ['rest: CPU', '% of a core', ({ rest }) => rest && rest.cpuMs / rest.seconds / 10],
  restMemory: ['rest: memory', 'MB', ({ rest }) => rest?.memoryMb],
  back: ['restart: time until all watch again', 's', ({ restart }) => restart?.seconds],
  lists: ['restart: lists', 'lists', (run) => sumOf('lists', run.afterwards, run.restart)],
  lost: ['restart: turned NotReady', 'nodes', (run) => sumOf('turnedNotReady', run.afterwards, run.restart)],
  evicted: ['restart: evicted', 'pods', (run) => sumOf('evicted', run.afterwards, run.restart)],
} as const satisfies Record<string, readonly [name: string, unit: string, read: Read]>;
type Measure = keyof typeof measures;

/** The figures that at least one side has. */
export function figuresOf(
  { nodes, pods, ours, peer }: FleetResult,
  wanted = Object.keys(measures) as Measure[],
): Figure[] {
  return wanted.flatMap((measure) => {
    const [name, unit, read] = measures[measure];
    const spread = (run: FleetRun = {}) => spreadOf([read(run, pods)].filter((value) => value !== undefined));
    const figure = { name: `${nodes} nodes, ${name}`, unit, ours: spread(ours), peer: spread(peer) };
    return figure.ours || figure.peer ? [figure] : [];
  });
}

const limits: readonly (readonly [Measure, number])[] = [
  ['peak', 4000],
  ['lease', 1000],
  ['notReady', 0],
  ['back', 60],
  ['evicted', 0],
];
const ratiosToUpstream: typeof limits = [
  ['time', 0.25],
  ['cpu', 0.2],
  ['memory', 0.25],
];
const mostGrowth = 1.25;

/** The demands on our side alone. The CPU for each pod is compared with that of the first size. */
export function judgeOurs(result: FleetResult, first: FleetResult): Demand[] {
  const { nodes, pods, ours } = result;
  const [cpu, firstCpu] = [result, first].map((each) => cpuOf(each.ours.deploy, each.pods));
  const growth = `${nodes} nodes, CPU for each pod, to that with ${first.nodes} nodes`;
  return [
    {
      text: `${nodes} nodes: all ${pods} pods start`,
      met: ours.deploy !== undefined,
      seen: ours.deploy ? 'yes' : 'no',
    },
    ...limits.flatMap(([measure, most]) =>
      figuresOf(result, [measure]).flatMap((each) =>
        each.ours ? atMost(each.name, each.ours.worst, most, each.unit) : [],
      ),
    ),
    ...(result !== first && cpu && firstCpu ? [atMost(growth, cpu / firstCpu, mostGrowth)] : []),
  ];
}

export function judgeBesideUpstream(result: FleetResult): Demand[] {
  return ratiosToUpstream.flatMap(([measure, most]) =>
    figuresOf(result, [measure]).flatMap(({ name, ours, peer }) =>
      ours && peer ? atMost(name, ours.worst / peer.worst, most) : [],
    ),
  );
}
