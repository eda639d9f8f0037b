import type { ApiCluster } from '../api/api-cluster.ts';
import { createNamespaces } from '../api/bench-api.ts';
import { apiAlone, startOurMembers } from '../api/our-members.ts';
import { benchNamespace } from '../load/api-jobs.ts';
import { podOf } from '../load/api-requests.ts';
import { ask } from '../load/ask.ts';
import { type Connection, connectGrpc, type Endpoint } from '../load/connection.ts';
import { rssMb, totalCpuUs } from '../load/process-sample.ts';
import { sleep } from '../load/window.ts';
import { sendAll } from '../run/administrator.ts';
import { openWorkshop, type Workshop } from '../run/processes.ts';
import { profileFlags } from '../run/profile.ts';

export interface HistoryBenchOptions {
  readonly members: 1 | 3;
  /** The requests of each workload in a round. */
  readonly pods: number;
  readonly rounds: number;
  readonly profile: string | undefined;
  readonly directory: string;
}

interface Side {
  readonly cluster: ApiCluster;
  readonly links: readonly { readonly connection: Connection; readonly endpoint: Endpoint }[];
}

type Pair<T> = readonly [withHistory: T, without: T];
type Request = readonly [method: 'POST' | 'PATCH' | 'DELETE', path: string, body?: object];

const pods = `/api/v1/namespaces/${benchNamespace}/pods`;
const workloads: Readonly<Record<string, (name: string) => Request>> = {
  create: (name) => ['POST', pods, podOf(name)],
  'merge-patch': (name) => ['PATCH', `${pods}/${name}`, { metadata: { annotations: { tick: name } } }],
  delete: (name) => ['DELETE', `${pods}/${name}`],
};
const maxMoreCpu = 0.05;
/** The history writes a change after its note, which takes up to a second. */
const afterwardsMs = 1200;
const idleMs = 20_000;

/**
 * Measures the CPU that the history adds to a write. Two clusters get each request at the same time, and a client waits for both
 * answers. So both have the same batches and the same neighbours, and other load on the machine changes the ratio little.
 */
export async function benchHistory(
  options: HistoryBenchOptions,
  say: (line: string) => void,
): Promise<{ readonly lines: string[]; readonly passed: boolean }> {
  const workshop = await openWorkshop(options.directory);
  const connected: Side[] = [];
  try {
    say(`starting ${options.members} member(s) with history, and as many without`);
    const clusters = await Promise.all([start(workshop, options, true), start(workshop, options, false)]);
    await sleep(idleMs);
    // Only now, because members close connections that send nothing.
    for (const cluster of clusters) connected.push(await connect(cluster));
    const sides = connected as unknown as Pair<Side>;
    const idle = `largest member, idle: ${sides.map(largestMemberMb).join(' / ')} MB`;
    say(idle);
    const results = [...(await measureRounds(sides, options, say))].map(([work, rounds]) => judge(work, rounds));
    const loaded = `largest member, after the writes: ${sides.map(largestMemberMb).join(' / ')} MB`;
    for (const { cluster } of sides) await cluster.stop();
    const title = `With / without history: ${options.members} member(s), ${options.rounds} round(s) of ${options.pods} pods of 7 kB`;
    return {
      lines: [title, ...results.map(({ line }) => line), idle, loaded],
      passed: results.every(({ isMet }) => isMet),
    };
  } finally {
    for (const { links } of connected) for (const { connection } of links) connection.close();
    await workshop.close();
  }
}

async function start(workshop: Workshop, options: HistoryBenchOptions, keepsHistory: boolean): Promise<ApiCluster> {
  const name = keepsHistory ? 'with-history' : 'without-history';
  const flags = [...apiAlone.flags, ...(keepsHistory ? [] : ['--history-max-size', '0'])];
  const nodeFlags = options.profile === undefined ? [] : profileFlags(options.profile);
  const cluster = await startOurMembers(workshop, nodeFlags, { count: options.members, name, flags });
  await createNamespaces({ role: keepsHistory ? 'ours' : 'peer', title: name, cluster });
  return cluster;
}

async function connect(cluster: ApiCluster): Promise<Side> {
  const links = (await cluster.members()).map(async ({ endpoint }) => ({
    endpoint,
    connection: await connectGrpc(endpoint, () => performance.now()),
  }));
  return { cluster, links: await Promise.all(links) };
}

/** The CPU of each request in µs, by workload and round. Round 0 does not count, because the members compile their code in it. */
async function measureRounds(
  sides: Pair<Side>,
  options: HistoryBenchOptions,
  say: (line: string) => void,
): Promise<Map<string, Pair<number>[]>> {
  const measured = new Map<string, Pair<number>[]>();
  const cpuUsOf = (side: 0 | 1): number => totalCpuUs(sides[side].cluster.pids()) / options.pods;
  for (let round = 0; round <= options.rounds; round++) {
    for (const [work, requestOf] of Object.entries(workloads)) {
      const before = [cpuUsOf(0), cpuUsOf(1)] as const;
      await sendAll(options.pods, (index) => {
        const request = requestOf(`pod-${round}-${index}`);
        return Promise.all((index % 2 ? sides : sides.toReversed()).map((side) => send(side, index, request)));
      });
      await sleep(afterwardsMs);
      const used = [cpuUsOf(0) - before[0], cpuUsOf(1) - before[1]] as const;
      say(`${work}, ${round === 0 ? 'warm-up' : `round ${round}`}: ${used.map(Math.round).join(' / ')} µs`);
      if (round > 0) measured.set(work, [...(measured.get(work) ?? []), used]);
    }
  }
  return measured;
}

async function send({ links }: Side, index: number, [method, path, body]: Request): Promise<void> {
  const { connection, endpoint } = links[index % links.length] as Side['links'][number];
  const status = await ask(connection, endpoint, method, path, body);
  if (status >= 300) throw new Error(`${method} ${path}: status ${status}`);
}

function judge(work: string, rounds: readonly Pair<number>[]): { readonly line: string; readonly isMet: boolean } {
  const meanUs = (side: 0 | 1): number => rounds.reduce((sum, round) => sum + round[side], 0) / rounds.length;
  const percent = (on: number, off: number): string => (100 * (on / off - 1)).toFixed(1);
  const [on, off] = [meanUs(0), meanUs(1)];
  const isMet = on / off - 1 <= maxMoreCpu;
  const each = rounds.map((round) => percent(...round)).join(', ');
  const verdict = `${isMet ? 'within' : 'ABOVE'} ${100 * maxMoreCpu} %`;
  return {
    line: `${work}: ${Math.round(on)} / ${Math.round(off)} µs of CPU, ${percent(on, off)} % more, ${verdict} (rounds: ${each})`,
    isMet,
  };
}

function largestMemberMb({ cluster }: Side): number {
  return Math.round(Math.max(...cluster.memberPids().map((pids) => pids.reduce((sum, pid) => sum + rssMb(pid), 0))));
}
