/** What the guide promises when one thing happens to a healthy volume. */
import { type FaultName, inflict } from './faults.ts';
import { describeWorld, isHealthy } from './truth.ts';
import type { Machine, World } from './world.ts';

export const healingMs = 300_000;

export async function within(world: World, limitMs: number, isDone: () => boolean): Promise<boolean> {
  for (let leftMs = limitMs; leftMs > 0 && !isDone(); leftMs -= 1000) await world.pause(1000);
  return isDone();
}

export async function expectHealth(world: World): Promise<void> {
  if (!(await within(world, healingMs, () => isHealthy(world)))) world.fail('heals', describeWorld(world));
}

async function expectWrite(world: World, checker: string, limitMs: number): Promise<void> {
  const sinceMs = world.loop.monotonic();
  if (!(await within(world, limitMs, () => world.wroteAtMs > sinceMs)))
    world.fail(checker, `no write within ${limitMs} ms: ${describeWorld(world)}`);
}

async function during(world: World, name: FaultName, machine: Machine, work: () => Promise<void>): Promise<void> {
  const end = world.pause(1).then(work);
  await Promise.all([inflict(world, name, machine, end), end]);
}

type Trial = (world: World, primary: Machine, secondary: Machine) => Promise<void>;

const trials: Readonly<Record<string, Trial>> = {
  takeover: (world, primary, secondary) =>
    during(world, 'power-cut', primary, async () => {
      // The earliest failover: the Lease was ten seconds old.
      world.loop.after(45_000, () => {
        world.pod = { uid: world.pod.uid + 1, machine: secondary };
      });
      await expectWrite(world, 'takeover-in-time', 55_000);
    }),
  'lost peer': (world, _, secondary) =>
    during(world, world.random.pick(['power-cut', 'cut-link', 'shutdown', 'failed-disk']), secondary, () =>
      expectWrite(world, 'writes-go-on', 15_000),
    ),
  'no store': (world, primary) =>
    during(world, world.random.pick(['store-outage', 'restore']), primary, async () => {
      for (let count = 0; count < 70; count++) await expectWrite(world, 'writes-go-on', 2000);
    }),
  async idle(world) {
    await world.pause(5000);
    const before = world.store.history.length;
    await world.pause(70_000);
    if (world.store.history.length > before) world.fail('idle-is-quiet', 'a healthy volume has written to the store');
  },
  rebuild(world, ...pair) {
    const name = world.random.pick<FaultName>(['wiped-disk', 'failed-disk', 'isolation']);
    return during(world, name, world.random.pick(pair), () => expectHealth(world));
  },
  'silent primary': (world, primary, secondary) =>
    during(world, 'cut-from-servers', primary, async () => {
      if (!(await within(world, 120_000, () => secondary.pod?.process !== undefined)))
        world.fail('takeover-in-time', describeWorld(world));
    }),
  'only good copy': (world, primary, secondary) =>
    during(world, world.random.pick(['power-cut', 'failed-disk']), secondary, async () => {
      await world.pause(20_000);
      await inflict(world, 'power-cut', primary, world.pause(5000));
      await expectWrite(world, 'writes-go-on', 55_000);
    }),
};

export async function tryPromise(world: World): Promise<void> {
  const primary = world.pod.machine;
  const secondary = world.machines.find((machine) => machine === primary?.device?.peer?.machine);
  if (!primary || !secondary) return;
  const [name, trial] = world.random.pick(Object.entries(trials));
  world.note(`trials of ${name}`);
  await trial(world, primary, secondary);
}
