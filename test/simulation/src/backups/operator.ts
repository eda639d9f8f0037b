import { saveClaim } from '@trireme/backup';
import { messageOf } from '@trireme/base';
import type { Judgement } from '@trireme/status/judge';
import { acceptVolume, deleteStrays, restoreLatestCopy, volumeOf } from './claim-remedies.ts';
import { type Cluster, claimName, connect, serverFor, type Workload } from './cluster.ts';
import { unreachable } from './machine.ts';
import { repositoryUrl } from './repository.ts';
import type { Server } from './server.ts';
import { join, recover, restoreLatest, survivorsOfLostMajority } from './server-remedies.ts';
import { upgrade } from './upgrade.ts';

/** The person who keeps the cluster. They know which disks are lost for good, and learn the rest from `status`. */
export interface Operator {
  /** Until then, the operator does nothing. */
  awayUntilMs: number;
  /** Their own plans. Each is repeated until it resolves. */
  readonly plans: (() => Promise<unknown>)[];
  /** Only this command may create a second repository. */
  isCreatingRepository: boolean;
}

/** A command that `status` prints, and when a careful person runs it. */
interface Remedy {
  /** Its group is the namespace of a claim. */
  readonly printed: RegExp;
  run(cluster: Cluster, operator: Operator, workload: Workload): Promise<unknown>;
}

function onServer<T>(cluster: Cluster, command: (keeper: Server['keeper']) => Promise<T>): Promise<T> {
  const server = serverFor(cluster, cluster.world.laptop.machine);
  return server ? server.process.serve(() => command(server.keeper)) : Promise.reject(unreachable('the API'));
}

/** For each finding, the first that it prints. */
const remedies: readonly Remedy[] = [
  {
    printed: /trireme recover|No member answers|has no majority/,
    async run(cluster) {
      const { random, machines } = cluster.world;
      const survivors = survivorsOfLostMajority(cluster);
      if (survivors?.length === 0) await restoreLatest(cluster, random.pick(machines));
      else if (survivors) await recover(cluster, random.pick(survivors));
    },
  },
  {
    printed: /backup repository set \S+ --create/,
    async run(cluster, operator) {
      if (cluster.world.storage.repository) return;
      operator.isCreatingRepository = true;
      await onServer(cluster, (keeper) => keeper.setRepository({ url: repositoryUrl, create: true })).finally(() => {
        operator.isCreatingRepository = false;
      });
    },
  },
  {
    printed: /backup repository set/,
    run: (cluster) => onServer(cluster, (keeper) => keeper.setRepository({ url: repositoryUrl })),
  },
  { printed: /backup repository resume/, run: (cluster) => onServer(cluster, (keeper) => keeper.resume()) },
  { printed: /backup check/, run: (cluster) => onServer(cluster, (keeper) => keeper.check()) },
  { printed: /trireme upgrade$/, run: upgrade },
  {
    printed: /backup restore-claim (\w+)\//,
    async run(cluster, _, workload) {
      const { name } = await volumeOf(cluster, workload);
      if (!(await restoreLatestCopy(cluster, workload, name))) await acceptVolume(cluster, workload, true);
    },
  },
  { printed: /volume accept (\w+)\/\w+ --empty/, run: (cluster, _, workload) => acceptVolume(cluster, workload, true) },
  { printed: /volume accept (\w+)\//, run: (cluster, _, workload) => acceptVolume(cluster, workload, false) },
  {
    printed: /backup save-claim (\w+)\//,
    run: (cluster, _, { namespace }) =>
      saveClaim(connect(cluster, cluster.world.laptop), { namespace, name: claimName }),
  },
];

/** Sets up empty machines, follows the remedies of one `status`, and then the operator's own plans. */
export async function attend(cluster: Cluster, operator: Operator, { findings }: Judgement): Promise<void> {
  const { world, workloads } = cluster;
  const attempt = (work: Promise<unknown>): Promise<boolean> =>
    work.then(
      () => true,
      (error: unknown) => {
        world.note('failed commands', messageOf(error));
        return false;
      },
    );
  for (const machine of world.machines) if (machine.isOn && !machine.disk.record) await attempt(join(cluster, machine));
  for (const { message } of findings.filter(({ level }) => level !== 'note')) {
    await deleteStrays(cluster, message);
    const remedy = remedies.find(({ printed }) => printed.test(message));
    const namespace = remedy?.printed.exec(message)?.[1];
    const workload = workloads.find((each) => each.namespace === (namespace ?? each.namespace));
    if (remedy && workload && (!namespace || workload.state === 'running'))
      await attempt(remedy.run(cluster, operator, workload));
  }
  const [plan] = operator.plans;
  if (plan && (await attempt(plan()))) operator.plans.shift();
}
