import { hourMs } from '@trireme/base';
import { persistentvolumes } from '@trireme/schema/resources';
import type { Judgement } from '@trireme/status/judge';
import type { SimulateOptions, SimulationReport } from '../simulate.ts';
import { reportSeed } from '../world/seed-world.ts';
import { type Cluster, clientOf, votersOf } from './cluster.ts';
import { inflictFaults } from './faults.ts';
import { attend, type Operator } from './operator.ts';
import { powerOn } from './processes.ts';
import { latestCopy, resticOf } from './repository.ts';
import { type Risk, risksOf } from './risks.ts';
import { foundCluster } from './server.ts';
import { survivorsOfLostMajority } from './server-remedies.ts';
import { askStatus } from './status.ts';
import { checkLatest, createStoreTruth } from './store-truth.ts';
import { keepWorkloads, keepWriting } from './workloads.ts';
import { createWorld } from './world.ts';

export { faultNames } from './faults.ts';

/** For the operator to bring the cluster back, after the last fault. */
const healingMs = 5 * hourMs;

/** The last `status`, beside the truth. */
interface Look extends Judgement {
  readonly risks: readonly Risk[];
  readonly atMs: number;
}

/** Sets up three machines with two databases and a repository, inflicts faults, and expects the operator's remedies to heal them. */
export function simulate(seed: number, { trace, members = 3 }: SimulateOptions = {}): Promise<SimulationReport> {
  const world = createWorld(seed, members, trace);
  const cluster: Cluster = {
    world,
    servers: new Map(),
    agents: new Map(),
    pods: new Set(),
    workloads: ['shop', 'wiki'].map((namespace) => ({ namespace, state: 'running' })),
    store: createStoreTruth(),
    volumes: new Map(),
    changes: 0,
  };
  return reportSeed(
    world,
    () => run(cluster),
    () => world.peers.delivered,
  );
}

async function run(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const { loop, storage, machines } = world;
  const operator: Operator = { awayUntilMs: 0, plans: [], isCreatingRepository: false };
  storage.onInit = () => {
    if (storage.made > 0 && !operator.isCreatingRepository)
      world.fail('one-repository', 'a server has created a repository in place of a missing one');
  };
  for (const machine of machines.slice(0, 1)) foundCluster(machine);
  for (const machine of machines) powerOn(cluster, machine);
  let look: Look | undefined;
  let isAttending = false;
  let endMs = Number.POSITIVE_INFINITY;
  let isDone = false;
  void keepWriting(cluster);
  void keepWorkloads(cluster);
  void world.pause(8, 30).then(async () => {
    await inflictFaults(cluster, operator);
    endMs = loop.now();
  });
  void watchStatus(cluster, (next) => {
    look = next;
    const isWhole =
      next.risks.length === 0 &&
      votersOf(cluster).length === machines.length &&
      cluster.pods.size === cluster.workloads.length;
    const isIdle = !isAttending && operator.plans.length === 0;
    isDone = next.atMs > endMs && ((isWhole && isIdle && next.verdict === 'healthy') || isLostForGood(cluster));
    if (isAttending || loop.now() < operator.awayUntilMs) return;
    isAttending = true;
    void attend(cluster, operator, next).then(() => {
      isAttending = false;
    });
  });
  await loop.run(() => isDone || world.violation() !== undefined || loop.now() > endMs + healingMs, 24 * hourMs);
  if (isDone) return world.note(isLostForGood(cluster) ? 'clusters lost with their repository' : 'healed clusters');
  const findings = look?.findings.map(({ message }) => message) ?? [];
  const left = [...findings, ...(look?.risks ?? []).map(({ what }) => what), `${cluster.pods.size} pods run`];
  world.fail('remedies-heal', `${healingMs / hourMs} hours after the last fault: ${left.join(' | ')}`);
}

function isLostForGood(cluster: Cluster): boolean {
  return survivorsOfLostMajority(cluster)?.length === 0 && !cluster.world.storage.repository?.savedRevision;
}

/** Every few minutes, compares the verdict and "latest" with the truth. */
async function watchStatus(cluster: Cluster, onLook: (look: Look) => void): Promise<void> {
  const { world } = cluster;
  const { loop, storage, laptop } = world;
  const volumes = clientOf(cluster, laptop).resource(persistentvolumes);
  const restic = resticOf(world, laptop);
  let sinceMs = new Map<string, number>();
  let checked = 0;
  for (;;) {
    const atMs = loop.now();
    const { items = [] } = await volumes.list().catch(() => ({ items: undefined }));
    const bound = items.filter(({ status }) => status?.phase === 'Bound');
    const before = risksOf(cluster, bound);
    const judgement = await askStatus(cluster);
    const { verdict, findings } = judgement;
    // Only a risk counts that has lasted through all of `status`.
    const risks = risksOf(cluster, bound);
    sinceMs = new Map(before.map(({ what }) => [what, sinceMs.get(what) ?? atMs]));
    const missed = risks.find(({ what, graceMs }) => atMs - (sinceMs.get(what) ?? Number.NaN) >= graceMs);
    world.note(
      `verdicts ${verdict}`,
      findings.flatMap(({ level, message }) => (level === 'note' ? [] : message)).join(' | '),
    );
    if (missed && verdict === 'healthy') world.fail('risk-is-shown', `the verdict is "healthy", but ${missed.what}`);
    if (
      checked !== storage.made &&
      storage.repository?.savedRevision &&
      !storage.isUnreachable &&
      !storage.isUnmounted
    ) {
      checked = storage.made;
      checkLatest(world, (await latestCopy(restic)).id);
    }
    onLook({ ...judgement, risks, atMs });
    await world.pause(3, 7);
  }
}
