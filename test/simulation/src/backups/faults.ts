import { minuteMs } from '@trireme/base';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import { restoreLatestCopy, undelete, volumeOf, withoutPod } from './claim-remedies.ts';
import { type Cluster, claimName, clientOf } from './cluster.ts';
import type { Machine } from './machine.ts';
import type { Operator } from './operator.ts';
import { powerOn } from './processes.ts';
import { restoreLatest } from './server-remedies.ts';
import { upgrade } from './upgrade.ts';
import { dataFiles, volumePathOf } from './volume-truth.ts';

/** Resolves when its cause has ended. `machine` is chosen at random, and is more often one with a volume. */
type Fault = (cluster: Cluster, machine: Machine, operator: Operator) => Promise<unknown>;

/** Long enough, at times, for copies to become too old. */
function lasting({ world }: Cluster): Promise<void> {
  return world.random.chance(0.5) ? world.pause(1, 20) : world.pause(20, 30 + (3 * world.intervalMs) / minuteMs);
}

/** Switches the machines off, and on again after `change`. */
async function whileOff(
  cluster: Cluster,
  machines: readonly Machine[],
  change?: (machine: Machine) => unknown,
): Promise<void> {
  const running = machines.filter(({ isOn }) => isOn);
  for (const machine of running) machine.losePower();
  for (const machine of running) await change?.(machine);
  await cluster.world.pause(0.5, 10);
  for (const machine of running) powerOn(cluster, machine);
}

async function whileCutOff(cluster: Cluster, machine: Machine, work: () => Promise<unknown>): Promise<void> {
  const cut = (isCutOff: boolean): void => {
    machine.isCutOff = isCutOff;
    cluster.world.rewire();
  };
  cut(true);
  await work();
  cut(false);
}

const loseDisks = (cluster: Cluster, machines: readonly Machine[]): Promise<void> =>
  whileOff(cluster, machines, (machine) => machine.loseDisk());

/** Changes the directory of each volume on the machine, while it is off. */
const damageVolumes =
  (paths: (directory: string) => readonly string[]): Fault =>
  (cluster, machine) =>
    whileOff(cluster, [machine], async () => {
      for (const name of cluster.volumes.keys())
        for (const path of paths(volumePathOf(machine, name))) await machine.disk.files.remove(path);
    });

const hideRepository =
  (how: 'isUnmounted' | 'isUnreachable'): Fault =>
  async (cluster) => {
    beginOutage(cluster.world);
    cluster.world.storage[how] = true;
    await lasting(cluster);
    cluster.world.storage[how] = false;
  };

/** The operator deletes a claim by mistake, and notices that some time later. */
const deleteClaim =
  (isUndeleted: boolean): Fault =>
  async (cluster, _, operator) => {
    const { world } = cluster;
    const { plans } = operator;
    const workload = world.random.pick(cluster.workloads);
    const claims = clientOf(cluster, world.laptop).resource(persistentvolumeclaims);
    plans.push(async () => {
      if (workload.state !== 'running') return;
      const { claim, name } = await volumeOf(cluster, workload);
      await withoutPod(cluster, workload, async () => {
        await claims.delete({ namespace: workload.namespace, name: claimName });
        if (isUndeleted) workload.state = 'deleted';
      });
      const repair = () =>
        isUndeleted ? undelete(cluster, workload, claim) : restoreLatestCopy(cluster, workload, name);
      // Directly after this plan.
      plans.splice(1, 0, repair);
      operator.awayUntilMs = world.loop.now() + 25 * minuteMs * world.random.float();
    });
  };

const faults = new Map<string, Fault>(
  Object.entries<Fault>({
    'power-cut': (cluster, machine) => whileOff(cluster, [machine]),
    'power-cut-of-all': (cluster) => whileOff(cluster, cluster.world.machines),
    partition: (cluster, machine) => whileCutOff(cluster, machine, () => lasting(cluster)),
    'lost-disk': (cluster, machine) => loseDisks(cluster, [machine]),
    // The survivor lacks the last writes.
    'lost-majority': (cluster, machine) =>
      whileCutOff(cluster, machine, async () => {
        await cluster.world.pause(0, 30);
        await loseDisks(
          cluster,
          cluster.world.machines.filter((each) => each !== machine),
        );
      }),
    'lost-cluster': (cluster) => loseDisks(cluster, cluster.world.machines),
    async 'dying-disk'(cluster, machine) {
      machine.disk.unreadableFile = dataFiles[1];
      await lasting(cluster);
      await loseDisks(cluster, [machine]);
      machine.disk.unreadableFile = undefined;
    },
    'lost-directory': damageVolumes((directory) => [directory]),
    'emptied-directory': damageVolumes((directory) => dataFiles.map((file) => `${directory}/${file}`)),
    'moved-directory': (cluster, machine) =>
      whileOff(cluster, [machine], async ({ disk }) => {
        const former = disk.kubeletRoot;
        disk.kubeletRoot = `/ssd${former}`;
        if (await disk.files.stat(former)) await disk.files.rename(former, disk.kubeletRoot);
      }),
    'repository-unmounted': hideRepository('isUnmounted'),
    'repository-unreachable': hideRepository('isUnreachable'),
    async 'repository-lost'({ world }) {
      beginOutage(world);
      world.storage.repository = undefined;
    },
    'dead-prune'(cluster, machine) {
      const { storage, loop } = cluster.world;
      if (machine.isOn)
        storage.repository?.locks.add({
          owner: machine.start('prune'),
          isExclusive: true,
          takenAtMs: loop.monotonic(),
        });
      return whileOff(cluster, [machine]);
    },
    'deleted-claim': deleteClaim(false),
    'deleted-namespace': deleteClaim(true),
    async 'restore-in-place'(cluster, machine, { plans }) {
      const { storage } = cluster.world;
      plans.push(async () => machine.isOn && storage.repository?.savedRevision && restoreLatest(cluster, machine));
    },
    upgrade: async (cluster, _, { plans }) => void plans.push(() => upgrade(cluster)),
  }),
);

export const faultNames: readonly string[] = [...faults.keys()];

/** Two to four faults, which often overlap. Resolves when all have ended. */
export async function inflictFaults(cluster: Cluster, operator: Operator): Promise<void> {
  const { world } = cluster;
  const { random, loop } = world;
  const running: Promise<unknown>[] = [];
  for (let left = 2 + random.below(3); left > 0; left--) {
    const [name, fault] = random.pick([...faults]);
    const machine = random.pick([...world.machines, ...[...cluster.pods].map(({ process }) => process.machine)]);
    world.note(name, machine.name);
    if (random.chance(0.3)) operator.awayUntilMs = loop.now() + 45 * minuteMs * random.float();
    running.push(fault(cluster, machine, operator));
    if (left > 1) await world.pause(0, 25);
  }
  await Promise.all(running);
}

function beginOutage({ storage, loop }: Cluster['world']): void {
  if (storage.repository && !storage.isUnmounted && !storage.isUnreachable) storage.awaySinceMs = loop.now();
}
