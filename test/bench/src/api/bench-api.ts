import { ProtobufClient } from '../fleet/protobuf-client.ts';
import { type ApiLoopWorkload, apiLoopWorkloads, benchNamespace, watchNamespaces } from '../load/api-jobs.ts';
import { ask } from '../load/ask.ts';
import { connectGrpc } from '../load/connection.ts';
import { rssMb, totalCpuUs } from '../load/process-sample.ts';
import { describeEnvironment } from '../report/environment.ts';
import { judgeRegressions } from '../report/judge-regressions.ts';
import { type Figure, type Report, type Row, spreadOf } from '../report/report.ts';
import type { Contender, Running, Sides } from '../run/contender.ts';
import { wantedKubernetes } from '../run/kubernetes-program.ts';
import { describeRounds, endpointsOf, measureRow } from '../run/measure-row.ts';
import { openWorkshop, type Workshop } from '../run/processes.ts';
import { profileFlags } from '../run/profile.ts';
import type { Release } from '../run/release.ts';
import { createSession, type Session, settle, warnOfMachine } from '../run/session.ts';
import type { ApiCluster } from './api-cluster.ts';
import { firstListName, judgeApi } from './demands.ts';
import { findPeer, type PeerPrograms } from './find-peer.ts';
import type { ApiBenchOptions } from './options.ts';
import { apiAlone, startOurMembers } from './our-members.ts';
import { startPeerMembers } from './peer-members.ts';

type ApiSides = Sides<ApiCluster>;

const fillMs = 900_000;
/** For the objects that a job creates before and deletes after its measurement. */
const marginMs = 180_000;

/** Measures three of our members, and three kube-apiservers on etcd if there are any, in one run. */
export async function benchApi(options: ApiBenchOptions, say: (line: string) => void): Promise<Report> {
  const { against } = options;
  const upstream = against ? undefined : await findPeer(options.peer, say);
  const peer = against ?? upstream;
  say(
    `peer: ${peer ? peer.title : 'none, so only ours is measured. Name a directory with kube-apiserver and etcd by --peer'}`,
  );
  const workshop = await openWorkshop(options.directory);
  const session = createSession(workshop, say);
  try {
    const environment = describeEnvironment(workshop.directory);
    await warnOfSurroundings(session, upstream);
    const { rows, figures } = await measureAll(
      session,
      peer && { title: peer.title, start: () => startPeer(workshop, peer) },
      options,
    );
    return {
      benchmark: 'api',
      date: new Date().toISOString(),
      contenders: { ours: 'trireme', peer: peer?.title },
      environment,
      method: methodOf(options),
      rows,
      figures,
      demands: against
        ? judgeRegressions(
            rows,
            figures.filter(({ name }) => name === firstListName),
          )
        : judgeApi(rows, figures),
      warnings: session.warnings,
      failed: session.failed,
    };
  } finally {
    await workshop.close();
  }
}

function startPeer(workshop: Workshop, peer: PeerPrograms | Release): Promise<ApiCluster> {
  if ('apiserver' in peer) return startPeerMembers(workshop, peer).then(({ cluster }) => cluster);
  return startOurMembers(workshop, [], { ...apiAlone, name: 'peer', program: peer.command });
}

async function warnOfSurroundings(session: Session, peer: PeerPrograms | undefined): Promise<void> {
  if (peer && !peer.title.includes(wantedKubernetes))
    session.warnings.push(`the demands are against kube-apiserver ${wantedKubernetes}, and this is ${peer.title}`);
  await warnOfMachine(session);
}

async function measureAll(
  session: Session,
  peer: Omit<Contender<ApiCluster>, 'role'> | undefined,
  options: ApiBenchOptions,
) {
  const { workshop, say } = session;
  const wanted = (work: string): boolean => options.only.some((each) => each === work);
  const rows: Row[] = [];
  const figures: Figure[] = [];
  const begin = async (role: Running['role'], title: string, start: () => Promise<ApiCluster>) => {
    say(`starting ${title}`);
    const cluster = await start();
    return { role, title, cluster };
  };
  const profile = options.profile === undefined ? [] : profileFlags(options.profile);
  const ours = await begin('ours', 'trireme', () => startOurMembers(workshop, profile));
  const sides: ApiSides = peer ? [ours, await begin('peer', peer.title, peer.start)] : [ours];
  for (const side of sides) if (side) await createNamespaces(side);
  if (wanted('start')) figures.push(await measureStart(sides));
  if (wanted('memory')) figures.push(await memoryNow(sides, 'idle'));
  await fill(session, sides, 'pods', 0, options.pods);
  if (wanted('memory')) figures.push(await memoryNow(sides, `with ${options.pods} pods`));
  if (wanted('first-list')) figures.push(await measureFirstList(sides));
  if (apiLoopWorkloads.some(wanted)) await warmUp(session, sides, options);
  for (const work of apiLoopWorkloads.filter(wanted))
    for (const clients of work.startsWith('list-') ? [1] : options.clients)
      rows.push(await measureLoops(session, sides, options, work, clients));
  if (wanted('watch')) rows.push(await measureWatch(session, sides, options, false));
  if (wanted('watch-burst')) rows.push(await measureWatch(session, sides, options, true));
  if (wanted('memory') && options.objects > options.pods) {
    await fill(session, sides, 'configmaps', options.pods, options.objects);
    figures.push(await memoryNow(sides, `with ${options.objects} objects`));
  }
  for (const side of sides) await side?.cluster.stop();
  return { rows, figures };
}

export async function createNamespaces(side: Running<ApiCluster>): Promise<void> {
  const [endpoint] = await endpointsOf(side);
  if (!endpoint) return;
  const connection = await connectGrpc(endpoint, () => performance.now());
  try {
    for (const name of [benchNamespace, ...watchNamespaces]) {
      const create = async (path: string, body: object): Promise<void> => {
        const status = await ask(connection, endpoint, 'POST', path, body);
        if (status !== 201) throw new Error(`create ${name} at ${side.title}: status ${status}`);
      };
      await create('/api/v1/namespaces', { metadata: { name } });
      // Pods need it, and no controller creates it.
      await create(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: 'default' } });
    }
  } finally {
    connection.close();
  }
}

async function fill(
  session: Session,
  sides: ApiSides,
  resource: 'pods' | 'configmaps',
  from: number,
  to: number,
): Promise<void> {
  for (const side of sides) {
    if (!side) continue;
    const what = `${side.title}: creating ${to - from} ${resource}`;
    session.say(what);
    const job = async () =>
      ({ type: 'api-fill', resource, from, to, clients: 30, endpoints: await endpointsOf(side) }) as const;
    const done = await session.attempt(what, job, fillMs);
    if (!done) throw new Error(`${what} failed, so there is nothing to measure`);
  }
}

/** A member that has just started compiles its code while it works, so this is a number of requests and no time. */
async function warmUp(session: Session, sides: ApiSides, { startPods, pods }: ApiBenchOptions): Promise<void> {
  for (const side of sides) {
    if (!side) continue;
    const what = `${side.title}: creating and deleting ${startPods} pods to begin with`;
    session.say(what);
    const load = { type: 'api-loops', work: 'delete', clients: 30, pods, deletions: startPods } as const;
    const times = { warmMs: 0, measureMs: marginMs };
    const job = async () => ({ ...load, ...times, endpoints: await endpointsOf(side), pids: [], idlePids: [] });
    await session.attempt(what, job, fillMs);
  }
}

function measureLoops(
  session: Session,
  sides: ApiSides,
  options: ApiBenchOptions,
  work: ApiLoopWorkload,
  clients: number,
): Promise<Row> {
  const { pods } = options;
  const deletions = Math.min(clients, 20) * 20 * options.seconds;
  return measureRow(session, sides, {
    ...{ ...options, work, clients, marginMs },
    job: (common) => ({ type: 'api-loops', work, clients, pods, deletions, ...common }),
  });
}

function measureWatch(session: Session, sides: ApiSides, options: ApiBenchOptions, isBurst: boolean): Promise<Row> {
  const { watchers, writesPerSecond } = options;
  return measureRow(session, sides, {
    ...{ ...options, work: isBurst ? 'watch-burst' : `watch-${writesPerSecond}/s`, clients: watchers, marginMs },
    job: (common) => ({ type: 'api-watch', watchers, writesPerSecond, isBurst, ...common }),
  });
}

/** One list at each member, which has not yet sent a pod in protobuf. */
async function measureFirstList([ours, peer]: ApiSides): Promise<Figure> {
  const measure = async (side: Running<ApiCluster>) => {
    const cpuMs: number[] = [];
    for (const endpoint of await endpointsOf(side)) {
      await settle(side.cluster.pids);
      const [client, beforeUs] = [new ProtobufClient(endpoint), totalCpuUs(side.cluster.pids())];
      const { status } = await client.send({ method: 'GET', path: `/api/v1/namespaces/${benchNamespace}/pods` });
      cpuMs.push((totalCpuUs(side.cluster.pids()) - beforeUs) / 1000);
      client.close();
      if (status !== 200) throw new Error(`list the pods at ${side.title}: status ${status}`);
    }
    return spreadOf(cpuMs);
  };
  return { name: firstListName, unit: 'ms', ours: await measure(ours), peer: peer ? await measure(peer) : null };
}

/** All members restart with their data. */
async function measureStart(sides: ApiSides): Promise<Figure> {
  for (const side of sides) await side?.cluster.restart();
  return figureOf(sides, 'start of three members to ready', 'ms', ({ startMs }) => startMs);
}

async function memoryNow(sides: ApiSides, when: string): Promise<Figure> {
  await settle(() => sides.flatMap((side) => side?.cluster.pids() ?? []));
  return figureOf(sides, `largest member, ${when}`, 'MB', (cluster) =>
    Math.max(...cluster.memberPids().map((pids) => pids.reduce((sum, pid) => sum + rssMb(pid), 0))),
  );
}

function figureOf([ours, peer]: ApiSides, name: string, unit: string, read: (cluster: ApiCluster) => number): Figure {
  return { name, unit, ours: spreadOf([read(ours.cluster)]), peer: peer ? spreadOf([read(peer.cluster)]) : null };
}

function methodOf(options: ApiBenchOptions): string[] {
  return [
    '3 members on each side with default settings, TLS and client certificates; no scheduler and no controllers.',
    `${options.pods} pods of 7 kB; reads, patches and applies choose them at random. Creations and deletions have pods of their own.`,
    'As client-go does, clients ask for gzip, and send the headers and the body of a request apart.',
    `A client is a closed loop; clients share min(clients, 100) connections, dealt to the members in turn. Each watcher has its own, and sees one write in ${watchNamespaces.length}; in watch-burst, it sees all of ${options.writesPerSecond} new pods a second.`,
    describeRounds(options),
    'CPU is user and system time of all processes of a side; RSS is the peak of the largest process. Figures of memory are sums of the processes of a member.',
  ];
}
