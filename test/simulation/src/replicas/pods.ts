/** Stands in for the kubelets, the scheduler and the controllers. Each pod runs as long as its watchdog allows. */
import { fencingTimes } from '@trireme/rules/nodes';
import { isOutdated } from '@trireme/rules/volumes';
import { reachesStore } from './agent.ts';
import { volumeName } from './object-store.ts';
import { checkServed } from './truth.ts';
import type { Agent, LocalPod, Machine, World } from './world.ts';

const renewMs = 10_000;
const notReadyMs = 40_000;

const pathOf = ({ uid }: LocalPod): string => `/pods/${uid}/`;

/** Call it each second. */
export function keepPods(world: World): void {
  if (world.store.outages > 0) world.store.downAtMs = world.loop.monotonic();
  else control(world);
  for (const machine of world.machines) {
    if (machine.agent) syncPod(world, machine, machine.agent);
    if (machine.pod) runPod(world, machine, machine.pod);
  }
  checkServed(world);
}

function control(world: World): void {
  const { store, machines, pod, loop, random } = world;
  const silenceMs = ({ renewedAtMs }: Machine): number => loop.monotonic() - Math.max(renewedAtMs, store.downAtMs);
  for (const machine of machines) if (silenceMs(machine) > notReadyMs) store.notReady.add(machine.name);
  const { copies, confirmedBy } = store.record;
  const good = machines.filter(
    ({ name }) => !store.notReady.has(name) && copies.some((copy) => copy.node === name && !isOutdated(copy)),
  );
  const { machine } = pod;
  if (good.length === 0) return;
  if (!machine) {
    pod.machine = random.pick(good);
    world.note('scheduled pods', pod.machine.name);
  } else if (silenceMs(machine) >= fencingTimes.revokeMs) {
    world.pod = { uid: pod.uid + 1 };
    world.note('failovers');
  } else if (!confirmedBy && !store.notReady.has(machine.name)) {
    const { state } = copies.find(({ node }) => node === machine.name) ?? {};
    const holdsFailedDisk = state?.condition === 'Failed' && state.isPrimary;
    pod.isDeleted ||= !good.includes(machine) || holdsFailedDisk;
  }
}

function syncPod(world: World, machine: Machine, agent: Agent): void {
  const nowMs = world.loop.monotonic();
  if (reachesStore(world, machine)) {
    if (nowMs - machine.renewedAtMs >= renewMs) machine.renewedAtMs = nowMs;
    world.store.notReady.delete(machine.name);
    const { uid, isDeleted, machine: chosen } = world.pod;
    agent.bound = { uid: chosen === machine && !isDeleted ? uid : undefined };
    if (chosen === machine && isDeleted && !machine.pod) world.pod = { uid: uid + 1 };
  }
  if (!agent.bound) return;
  const { uid } = agent.bound;
  if (uid !== undefined) machine.pod ??= { uid, exclusiveAtMs: Number.NEGATIVE_INFINITY };
  const { pod } = machine;
  if (!pod) return;
  if (pod.uid !== uid) pod.process = undefined;
  if (nowMs - machine.renewedAtMs > renewMs && agent.volumes.writableMounts().includes(pathOf(pod)))
    pod.exclusiveAtMs = nowMs;
  const stopAtMs = Math.max(machine.renewedAtMs + fencingTimes.stopMs, pod.exclusiveAtMs + fencingTimes.extendedStopMs);
  if (pod.uid !== uid || !pod.device) void changeMount(world, machine, agent, pod);
  else if (nowMs < stopAtMs) pod.process ??= {};
}

async function changeMount(world: World, machine: Machine, agent: Agent, pod: LocalPod): Promise<void> {
  if (agent.isBusy) return;
  agent.isBusy = true;
  try {
    if (pod.uid === agent.bound?.uid) {
      await agent.volumes.mount(volumeName, pathOf(pod));
      pod.device = machine.device;
      world.note('mounts', machine.name);
    } else {
      await agent.volumes.unmount(volumeName, pathOf(pod));
      machine.pod = undefined;
    }
  } catch (error) {
    world.logger.log('info', `${machine.name}: ${error}`);
    await world.pause(0, 4000);
  }
  agent.isBusy = false;
}

function runPod(world: World, { renewedAtMs }: Machine, pod: LocalPod): void {
  const { loop, counts } = world;
  const killAtMs = Math.max(renewedAtMs + fencingTimes.killMs, pod.exclusiveAtMs + fencingTimes.extendedKillMs);
  if (loop.monotonic() >= killAtMs) pod.process = undefined;
  const [{ process, device }, bit] = [pod, world.nextBit];
  if (!process) return;
  world.nextBit <<= 1n;
  const acknowledge = (): void => {
    if (pod.process !== process) return;
    world.acknowledged |= bit;
    world.wroteAtMs = loop.monotonic();
    counts['acknowledged writes'] = (counts['acknowledged writes'] ?? 0) + 1;
  };
  device?.write({ bit, acknowledge });
}
