import { hourMs } from '@trireme/base';
import type { SimulateOptions, SimulationReport } from '../simulate.ts';
import { reportSeed } from '../world/seed-world.ts';
import { startAgent } from './agent.ts';
import { force } from './faults.ts';
import { keepPods } from './pods.ts';
import { expectHealth, healingMs, tryPromise, within } from './promises.ts';
import { connectDevices } from './sessions.ts';
import { inflictFaults } from './storms.ts';
import { hasAllWrites, isHealthy } from './truth.ts';
import { createWorld, type World } from './world.ts';

export { faultNames } from './faults.ts';

/** Creates a replicated volume with a pod that writes each second, inflicts faults, and expects the volume to heal. */
export function simulate(seed: number, { trace, members }: SimulateOptions = {}): Promise<SimulationReport> {
  const world = createWorld(seed, members, trace);
  const { loop, machines } = world;
  const tick = (): void => {
    loop.after(1000, tick);
    connectDevices(world);
    for (const { device, isGranted } of machines) if (isGranted) device?.outdatePeer();
    keepPods(world);
  };
  const run = async (): Promise<void> => {
    let isDone = false;
    for (const machine of machines) startAgent(world, machine);
    tick();
    void play(world).then(() => {
      isDone = true;
    });
    if (!(await loop.run(() => isDone || world.violation() !== undefined, hourMs)))
      world.fail('heals', 'the seed hangs');
  };
  return reportSeed(world, run, () => world.counts.reports ?? 0);
}

async function play(world: World): Promise<void> {
  const { random, machines } = world;
  if (random.chance(0.85)) {
    await expectHealth(world);
    if (random.chance(0.3)) await tryPromise(world);
  }
  await inflictFaults(world);
  if (world.wiped.size > 0 && !(await within(world, healingMs, () => isHealthy(world)))) {
    const best = machines.filter(({ disk }) => hasAllWrites(world, disk));
    if (![...best, ...machines].some((machine) => force(world, machine)))
      return world.note('volumes without a copy to force');
    world.note('volumes that needed a person');
  }
  await expectHealth(world);
  world.note('healed volumes');
}
