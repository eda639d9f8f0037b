import { sleep } from '@trireme/ports';
import type { SimulateOptions, SimulationReport } from '../simulate.ts';
import { reportSeed } from '../world/seed-world.ts';
import { runAgent } from './agent.ts';
import { createChecks, unfinishedRotation } from './checks.ts';
import { inflictFaults } from './faults.ts';
import { createMachine, type Machine } from './machine.ts';
import { type Cluster, keepRunning, printJoinLine, rotateKeys } from './operator.ts';
import { createWorld, type World } from './world.ts';

export { faultNames } from './faults.ts';

const faultsMs = 30_000;
const recoveryMs = 180_000;

/** Founds a cluster, lets members join and keys rotate under faults, and then expects a complete cluster without a rotation. */
export function simulate(seed: number, { trace, members = 3 }: SimulateOptions = {}): Promise<SimulationReport> {
  const world = createWorld(seed, trace);
  return reportSeed(
    world,
    () => run(world, members),
    () => world.network.messages,
  );
}

async function run(world: World, size: number): Promise<void> {
  const { loop } = world;
  const machines: Machine[] = [];
  const checks = createChecks(world, machines);
  for (let n = 1; n <= size; n++) machines.push(createMachine(world, `s${n}`, `10.0.0.${n}`, checks.observe));
  const cluster: Cluster = { world, machines, checks };
  for (const machine of machines) void setUp(cluster, machine);
  void runAgent(cluster);
  void rotateKeys(cluster);
  let areFaultsOver = false;
  void inflictFaults(cluster).then(() => {
    areFaultsOver = true;
  });
  const unfinished = () => unfinishedRotation(checks.members().map(({ held }) => held.current()));
  let isDone = false;
  void (async () => {
    // A request to begin a rotation may still be on its way, so one quiet moment is not enough.
    for (let quiet = 0; quiet < 6; ) {
      await sleep(loop, 500);
      checks.checkCredentials();
      world.isCalm = loop.monotonic() >= faultsMs;
      quiet = world.isCalm && areFaultsOver && checks.isComplete() && !unfinished() ? quiet + 1 : 0;
    }
    while (
      !(await Promise.race([
        checks.checkSecrets().then(
          () => true,
          () => false,
        ),
        sleep(loop, 8000),
      ]))
    )
      await sleep(loop, 500);
    isDone = true;
  })();
  if (await loop.run(() => isDone || world.violation() !== undefined, faultsMs + recoveryMs)) return;
  const late = `${recoveryMs / 1000} s after the last fault`;
  if (checks.isComplete() && unfinished()) world.fail('rotations-end', `${late}, ${unfinished()}`);
  else
    world.fail(
      'members-return',
      `${late}, the running members are ${checks
        .members()
        .map(({ process }) => process.name)
        .join(', ')}`,
    );
}

async function setUp(cluster: Cluster, machine: Machine): Promise<void> {
  if (machine !== cluster.machines[0]) {
    await sleep(cluster.world.loop, 4000 * cluster.world.random.float());
    machine.joinLine = await printJoinLine(cluster, 'server');
  }
  await keepRunning(cluster, machine);
}
