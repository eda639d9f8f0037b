import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { pause } from '../runner/deadline.ts';
import type { MachineFault, Stage, Strike } from './stage.ts';
import { databaseClaim, databasePodPath } from './workloads.ts';

// Faults that need the operator. By design, a restore loses the writes after its backup, and a recovery those that the survivor had not
// received. So the clients concerned stop before the backup, and then no write at all may be missing.

async function databaseMachine({ machines, client }: Stage): Promise<Machine> {
  return eventually('the database has a node', async () => {
    const { spec } = await client.require<Pod>(machines[0] as Machine, 'GET', databasePodPath);
    return machines.find(({ name }) => name === spec.nodeName);
  });
}

/** Stops the clients of the database and saves its claim, if that is on one of the machines. Returns whether it is. */
async function saveClaimIfOn(stage: Stage, doomed: readonly Machine[]): Promise<boolean> {
  const machine = await databaseMachine(stage);
  if (!doomed.includes(machine)) return false;
  await stage.load.suspend('database');
  await insist(stage, machine, `backup save-claim ${databaseClaim}`);
  return true;
}

/** Repeats a command that may come too early, as a person would. The timeline shows each attempt. */
function insist({ operator }: Stage, machine: Machine, words: string): Promise<string> {
  return eventually(words, () => operator.trireme(machine, words));
}

async function loseDisk(stage: Stage, victim: Machine, holdMs: number): Promise<void> {
  await saveClaimIfOn(stage, [victim]);
  await stage.operator.replaceDisk(victim);
  stage.load.resume();
  await pause(holdMs);
  await victim.powerOn();
  await stage.operator.join(victim, stage.machines.find((machine) => machine !== victim) as Machine);
}

export const lostDisk: MachineFault = {
  about: 'a machine without the database loses its disk, and joins again',
  async run(stage, { victim, others, holdMs }) {
    await loseDisk(stage, victim === (await databaseMachine(stage)) ? others[0] : victim, holdMs);
  },
};

export const lostDatabaseDisk: MachineFault = {
  about: "the database's machine loses its disk, joins again, and fetches the claim from the repository",
  needs: 'repository',
  run: async (stage, { holdMs }) => loseDisk(stage, await databaseMachine(stage), holdMs),
};

/** Takes a cluster of one server back to three. */
async function regrow(stage: Stage, server: Machine, lost: readonly Machine[], movesClaim: boolean): Promise<void> {
  for (const { name } of lost) await insist(stage, server, `node remove ${name}`);
  if (movesClaim) await insist(stage, server, `backup restore-claim ${databaseClaim}`);
  for (const machine of lost) {
    await machine.powerOn();
    await stage.operator.join(machine, server);
  }
}

export const lossOfTwo: MachineFault = {
  about: 'two machines lose their disks; `recover` on the third',
  needs: 'repository',
  async run(stage, { victim: survivor, others }) {
    const { load, operator } = stage;
    const movesClaim = await saveClaimIfOn(stage, others);
    await load.suspend('api');
    // A server answers a linearizable read only when it has all acknowledged writes.
    await eventually('the survivor is up to date', () => load.readRegisters(survivor).then(() => true));
    await Promise.all(others.map(operator.replaceDisk));
    load.resume();
    await operator.trireme(survivor, 'recover --yes');
    await regrow(stage, survivor, others, movesClaim);
  },
};

async function loseAll(stage: Stage, { victim, others }: Strike, afterBackup: () => Promise<void>): Promise<void> {
  const { machines, load, operator } = stage;
  const movesClaim = (await databaseMachine(stage)) !== victim;
  await saveClaimIfOn(stage, machines);
  await load.suspend('api');
  await operator.saveBackup(others[0]);
  await afterBackup();
  await Promise.all(machines.map(operator.replaceDisk));
  load.resume();
  await victim.powerOn();
  await operator.restoreBackup(victim);
  await regrow(stage, victim, others, movesClaim);
}

export const lossOfAll: MachineFault = {
  about: 'all machines lose their disks; `backup restore` on one',
  needs: 'repository',
  run: (stage, strike) => loseAll(stage, strike, async () => undefined),
};

export const staleRestore: MachineFault = {
  about: 'as loss-of-all, but clients write after the backup: the run must fail',
  needs: 'repository',
  run: (stage, strike) =>
    loseAll(stage, strike, () => {
      stage.load.resume();
      return pause(strike.holdMs);
    }),
};

export const upgrade: MachineFault = {
  about: '`upgrade` to another build of this program',
  async run({ operator, client }, { victim }) {
    const build = await operator.upgrade(victim);
    await eventually(`all nodes run ${build}`, async () => {
      const { items } = await client.require<{ items: Node[] }>(victim, 'GET', '/api/v1/nodes');
      return items.every((node) => JSON.stringify(node).includes(`${build}"`)) || undefined;
    });
  },
};
