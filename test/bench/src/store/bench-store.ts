import { type LoopWorkload, loopWorkloads } from '../load/jobs.ts';
import { describeEnvironment } from '../report/environment.ts';
import { judgeRegressions } from '../report/judge-regressions.ts';
import type { Figure, Report, Row } from '../report/report.ts';
import { type Contender, startBoth } from '../run/contender.ts';
import { describeRounds } from '../run/measure-row.ts';
import { openWorkshop, type Workshop } from '../run/processes.ts';
import { profileFlags } from '../run/profile.ts';
import { createSession, type Session, warnOfMachine } from '../run/session.ts';
import { judge } from './demands.ts';
import { findEtcd, wantedEtcd } from './find-etcd.ts';
import { kvWorkloads } from './kv-workloads.ts';
import { fill, forEachSide, measureFailover, measureLoops, measureWatch, warmUp } from './measure.ts';
import { measureKv } from './measure-kv.ts';
import type { StoreBenchOptions } from './options.ts';
import { bundleDrivenMember, bundleStore, storeOf } from './ours.ts';
import { type StoreCluster, type StoreProgram, startStoreCluster } from './store-cluster.ts';

/** Measures three of our members and a three-member etcd in one run. Undefined if there is no etcd. */
export async function benchStore(options: StoreBenchOptions, say: (line: string) => void): Promise<Report | undefined> {
  const peer = await findStorePeer(options, say);
  if (!peer) return undefined;
  const workshop = await openWorkshop(options.directory);
  const session = createSession(workshop, say);
  try {
    const environment = describeEnvironment(workshop.directory);
    session.warnings.push(...peer.warnings);
    await warnOfMachine(session);
    const { rows, figures } = await measureAll(session, peer, options);
    return {
      benchmark: 'store',
      date: new Date().toISOString(),
      contenders: { ours: 'trireme', peer: peer.title },
      environment,
      method: methodOf(options),
      rows,
      figures,
      demands: options.against ? judgeRegressions(rows, []) : judge(rows, figures),
      warnings: session.warnings,
      failed: session.failed,
    };
  } finally {
    await workshop.close();
  }
}

interface StorePeer {
  readonly title: string;
  readonly program: StoreProgram;
  readonly warnings: readonly string[];
}

async function findStorePeer(
  { against, etcd }: StoreBenchOptions,
  say: (line: string) => void,
): Promise<StorePeer | undefined> {
  if (against) return { title: against.title, program: storeOf(against.command), warnings: [] };
  const found = await findEtcd(etcd, say);
  if (!found) return undefined;
  const { version, origin, path } = found;
  say(`peer: etcd ${version} (${origin}: ${path})`);
  const warnings = version === wantedEtcd ? [] : [`the demands are against etcd ${wantedEtcd}, and this is ${version}`];
  return { title: `etcd ${version} (${origin})`, program: { program: path, args: [] }, warnings };
}

async function measureAll(session: Session, peer: StorePeer, options: StoreBenchOptions) {
  const { workshop } = session;
  const wanted = (work: string): boolean => options.only.some((each) => each === work);
  const rows: Row[] = [];
  const figures: Figure[] = [];
  const both = await startBoth(trireme(workshop, options), peerOf(workshop, peer));
  const loops = async (workloads: readonly LoopWorkload[]): Promise<void> => {
    for (const work of workloads.filter(wanted))
      for (const clients of options.clients) rows.push(await measureLoops(session, both, options, work, clients));
  };
  const loaded = await fill(session, both, options);
  if (wanted('memory')) figures.push(...loaded);
  if (wanted('put')) await warmUp(session, both, options, 'put');
  await loops(['put']);
  // Reads after many writes are slower, in etcd 3.4 two to three times, so restart both sides.
  if (loopWorkloads.some((work) => work !== 'put' && wanted(work))) {
    await forEachSide(both, options, ({ cluster }) => cluster.restart());
    await warmUp(session, both, options, 'get');
  }
  await loops(loopWorkloads.filter((work) => work !== 'put'));
  if (wanted('watch')) rows.push(await measureWatch(session, both, options, options.putsPerSecond));
  if (wanted('watch-flood')) rows.push(await measureWatch(session, both, options, undefined));
  if (wanted('failover')) {
    const failover = await session.guard('failover', () => measureFailover(session, both, options));
    if (failover) figures.push(failover);
  }
  for (const { cluster } of both) await cluster.stop();
  const inProcess = kvWorkloads.filter((work) => wanted(`kv-${work}`));
  if (inProcess.length > 0) {
    const program = await bundleDrivenMember(workshop);
    await session.guard('in-process', () => measureKv(session, program, options, inProcess, rows));
  }
  return { rows, figures };
}

function trireme(workshop: Workshop, options: StoreBenchOptions): Contender<StoreCluster> {
  return {
    role: 'ours',
    title: 'trireme',
    start: () => startStoreCluster(workshop, 'ours', ourProgram(options)),
  };
}

function peerOf(workshop: Workshop, { title, program }: StorePeer): Contender<StoreCluster> {
  return { role: 'peer', title, start: () => startStoreCluster(workshop, 'peer', program) };
}

/** A profiled member must end by itself, because Node writes the profile at its end. */
function ourProgram({ profile }: StoreBenchOptions): StoreProgram {
  return profile === undefined ? bundleStore([]) : { ...bundleStore(profileFlags(profile)), endMs: 20_000 };
}

function methodOf(options: StoreBenchOptions): string[] {
  return [
    `3 members on each side, every default, synced writes, TLS with client certificates to clients and between members.`,
    `${options.keys} keys of 256 B, chosen at random; history is compacted after each measurement of writes; both sides are restarted before reads, and work for ${options.startSeconds} s after a start before anything counts.`,
    `A client is a closed loop; clients share min(clients, 100) connections, dealt to the members in turn, the leader's first.`,
    describeRounds(options),
    `CPU is user and system time of all three members; RSS is the peak of the largest one. load CPU: cores used by the load generator (ours/peer), which shares the machine.`,
  ];
}
