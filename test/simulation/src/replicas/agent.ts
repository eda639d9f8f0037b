import { sleep, type Time } from '@trireme/ports';
import { type Arbiter, createReplicatedVolumes } from '@trireme/replication/host';
import type { ReplicaVersions } from '@trireme/rules/volumes';
import { createReplicaArbiter } from '@trireme/server/replicas';
import { ModelDevices } from './copy-devices.ts';
import type { Agent, Machine, World } from './world.ts';

const unreachable = new Error('no server is reachable');

export function reachesStore({ store }: World, { troubles }: Machine): boolean {
  return store.outages + troubles.servers === 0;
}

/** Starts the production code of a node. Its timers end when the machine has another agent, or none. */
export function startAgent(world: World, machine: Machine): void {
  const { loop, logger } = world;
  const time: Time = {
    now: loop.now,
    monotonic: loop.monotonic,
    after: (delayMs, callback) => loop.after(delayMs, () => machine.agent === agent && callback()),
  };
  const volumes = createReplicatedVolumes({
    time,
    logger: { ...logger, log: (level, ...rest) => level === 'warn' && logger.log(level, ...rest) },
    arbiter: arbiterFor(world, machine, time),
    devices: new ModelDevices(world, machine, time),
    node: machine.name,
    offer: { address: machine.address, isEncrypted: false },
    workDirectory: '/work',
  });
  const agent: Agent = { volumes, isBusy: false };
  machine.agent = agent;
  world.happen(`${machine.name} starts its agent`);
  void volumes.run(new AbortController().signal);
}

/** A request can outlast its time limit and its agent. */
function arbiterFor(world: World, machine: Machine, time: Time): Arbiter {
  const { loop, random, store } = world;
  const delayMs = (): number => world.between(1, machine.troubles.slow ? random.pick([50, 50, 4000, 40_000]) : 50);
  const delay = (): Promise<void> => sleep(loop, delayMs());
  const stick = async (): Promise<void> => {
    const way = machine.nextReportWaits ?? delay();
    machine.nextReportWaits = undefined;
    await way;
  };
  const arbiter = createReplicaArbiter({ client: store.client(stick), time: loop, random });
  const call = async <T>(ask: () => Promise<T>): Promise<T> => {
    if (!reachesStore(world, machine)) {
      await sleep(time, random.pick([10, 30_000]));
      throw unreachable;
    }
    const answer = await ask().catch(() => undefined);
    await sleep(time, delayMs());
    if (answer === undefined || machine.troubles.servers) throw unreachable;
    return answer;
  };
  // Listing would take a third of a seed's time. Its answer depends only on the store.
  let last: { readonly state: string; readonly versions: ReplicaVersions } | undefined;
  const list = async (): Promise<ReplicaVersions> => {
    const state = `${store.revision} ${[...store.notReady]}`;
    if (last?.state !== state) last = { state, versions: await arbiter.versions(machine.name) };
    return last.versions;
  };
  return {
    versions: () => call(list),
    report: (request) =>
      call(async () => {
        world.counts.reports = (world.counts.reports ?? 0) + 1;
        await (random.chance(0.5) ? stick() : delay());
        if (store.outages > 0) throw unreachable;
        return arbiter.report(machine.name, request);
      }),
  };
}
