import { replicaSizeBytes, withForcedCopy, withReplicas } from '@trireme/rules/volumes';
import { startAgent } from './agent.ts';
import { breakSession, leave } from './sessions.ts';
import { hasAllWrites } from './truth.ts';
import type { Machine, Trouble, World } from './world.ts';

/** A fault lasts until `end` resolves. */
type Fault = (world: World, machine: Machine, end: Promise<unknown>) => unknown;

function trouble(kind: Trouble): Fault {
  return async (world, machine, end) => {
    const { troubles, device } = machine;
    troubles[kind] += 1;
    if (kind === 'power' || kind === 'link') breakSession(world, device?.session);
    if (kind === 'power' || kind === 'agent') machine.agent = undefined;
    if (kind === 'power') Object.assign(machine, { device: undefined, pod: undefined, isGranted: false });
    if (kind === 'disk') device?.change({ disk: 'Diskless' });
    await end;
    troubles[kind] -= 1;
    world.happen(`${machine.name} has no more trouble with its ${kind}`);
    if (!machine.agent && troubles.power + troubles.agent === 0) startAgent(world, machine);
  };
}

const powerCut = trouble('power');

const shutDown: Fault = (world, machine, end) => {
  machine.pod &&= Object.assign(machine.pod, { process: undefined });
  if (machine.agent && machine.device && !machine.device.isBlocked) leave(world, machine.device);
  return powerCut(world, machine, end);
};

const ofAll =
  (fault: Fault): Fault =>
  (world, _, end) =>
    Promise.all(
      world.machines.map((machine) =>
        fault(
          world,
          machine,
          end.then(() => world.pause(0, 60_000)),
        ),
      ),
    );

const faults = {
  'power-cut': powerCut,
  'power-cut-of-all': ofAll(powerCut),
  shutdown: shutDown,
  'shutdown-of-all': ofAll(shutDown),
  'agent-crash': trouble('agent'),
  'cut-link': trouble('link'),
  'cut-from-servers': trouble('servers'),
  isolation: (...args) => Promise.all([trouble('link')(...args), trouble('servers')(...args)]),
  'late-reports': trouble('slow'),
  'stuck-report'(_, machine, end) {
    machine.nextReportWaits = end;
    return end;
  },
  'failing-steps': trouble('steps'),
  'failed-disk': trouble('disk'),
  'wiped-disk'(world, machine, end) {
    world.wiped.add(machine.name);
    Object.assign(machine, { disk: undefined, saved: undefined });
    return powerCut(world, machine, end);
  },
  async 'store-outage'({ store }, _, end) {
    store.outages += 1;
    await end;
    store.outages -= 1;
  },
  restore({ store, random }) {
    store.restore(random.pick(store.history.slice(random.pick([0, -4]))));
  },
  async 'restore-without-volume'({ store }, _, end) {
    store.lacksVolume = true;
    store.restore(store.volume);
    await end;
    store.lacksVolume = false;
    store.restore(store.volume);
  },
  'deleted-pod'({ pod }) {
    pod.isDeleted = pod.machine !== undefined;
  },
  move({ store, machines, random }, { name }) {
    const free = machines.filter((machine) => store.record.copies.every(({ node }) => node !== machine.name));
    if (free.length > 0)
      store.put(withReplicas(store.volume, { ...store.record, move: { from: name, to: random.pick(free).name } }));
  },
  growth({ store }) {
    const { spec } = store.volume;
    const capacity = { storage: String(replicaSizeBytes(spec.capacity) + 2 ** 30) };
    store.put({ ...store.volume, spec: { ...spec, capacity } });
  },
  /** A person takes the other machines for lost, but they return. */
  async force(world, machine, end) {
    const others = world.machines.filter((each) => each !== machine && each.disk);
    const cuts = Promise.all(others.map((other) => powerCut(world, other, end)));
    force(world, machine);
    await cuts;
  },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;
export const faultNames = Object.keys(faults) as readonly FaultName[];

export async function inflict(world: World, name: FaultName, machine: Machine, end: Promise<unknown>): Promise<void> {
  world.note(name, machine.name);
  await faults[name](world, machine, end);
}

/** False if the record lists no whole copy on this machine. The person accepts the loss of the writes that it lacks. */
export function force(world: World, { name, disk }: Machine): boolean {
  const { store, loop } = world;
  const { copies, retired } = store.record;
  const copy = [...copies, ...retired].find(({ node, id }) => node === name && id === disk?.id);
  if (!copy || !disk || disk.state === 'Inconsistent') return false;
  world.note(hasAllWrites(world, disk) ? 'forced copies' : 'forced copies that lack writes', name);
  world.acknowledged &= disk.writes;
  store.put(withReplicas(store.volume, withForcedCopy(store.record, copy, loop.now())));
  return true;
}
