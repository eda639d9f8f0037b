import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import { pause } from '../runner/deadline.ts';
import type { MachineFault, Stage, Strike } from './stage.ts';

// Faults under full load, after which the cluster must heal with no command.

/** Keeps a fault up for its time, and until the other two machines have acknowledged a write. */
async function hold({ load }: Stage, { others, holdMs }: Strike): Promise<void> {
  await pause(holdMs);
  await eventually('the majority writes during the fault', () =>
    Promise.any(others.map((machine) => load.write('api', machine))).then(() => true),
  );
}

export const powerCut: MachineFault = {
  about: 'one machine loses power, and the writes that it had not synced',
  async run(stage, strike) {
    await strike.victim.powerOff();
    await hold(stage, strike);
    await strike.victim.powerOn();
  },
};

export const powerCutAll: MachineFault = {
  about: 'all machines lose power at once',
  async run({ machines }, { victim, others, holdMs }) {
    await Promise.all(machines.map((machine) => machine.powerOff()));
    for (const machine of [victim, ...others]) {
      await pause(holdMs / 5);
      await machine.powerOn();
    }
  },
};

type Direction = readonly [from: Machine, to: Machine];

/** Drops frames by their sender's hardware address, which also stops the traffic of pods. Clients still reach all machines. */
async function cut(stage: Stage, strike: Strike, directions: readonly Direction[]): Promise<void> {
  const table = 'inet faults';
  stage.say(`dropped: ${directions.map(([from, to]) => `${from.name} to ${to.name}`).join(', ')}`);
  for (const [from, to] of directions) {
    const [{ address }] = JSON.parse(await from.type('ip -json link show eth0'));
    const chain = `add chain ${table} in { type filter hook prerouting priority raw; }`;
    await to.type(`nft add table ${table}; ${chain}; add rule ${table} in ether saddr ${address} drop`);
  }
  await hold(stage, strike);
  for (const machine of new Set(directions.map(([, to]) => to))) await machine.type(`nft delete table ${table}`);
}

export const partition: MachineFault = {
  about: 'one machine is cut off from both others, or from one',
  run(stage, strike) {
    const { victim, others, pick } = strike;
    const both = (other: Machine): Direction[] => [
      [victim, other],
      [other, victim],
    ];
    return cut(stage, strike, others.slice(0, pick([2, 2, 1])).flatMap(both));
  },
};

export const oneWayPartition: MachineFault = {
  about: 'one machine only sends to the others, or only receives from them',
  run(stage, strike) {
    const { victim, others, pick } = strike;
    const isDeaf = pick([true, false]);
    return cut(
      stage,
      strike,
      others.map((other) => (isDeaf ? [other, victim] : [victim, other])),
    );
  },
};

export const newAddress: MachineFault = {
  about: 'one machine boots with another address',
  async run(stage, strike) {
    const { victim } = strike;
    await victim.shutDown();
    // Each machine has its own last digit, so no address passes from one machine to another.
    const host = Number(victim.address.split('.')[3]);
    await victim.setAddress(`10.0.0.${(host + 10) % 250}`);
    stage.say(`${victim.name} is now ${victim.address}`);
    await hold(stage, strike);
    await victim.powerOn();
  },
};

function clockJump(direction: 'ahead' | 'back'): MachineFault {
  return {
    about: `the clock of one machine jumps ${direction} by 5 minutes, 3 hours or 400 days, and is corrected later`,
    needs: 'faketime',
    async run(stage, strike) {
      const { victim, pick } = strike;
      const offsetSeconds = pick([300, 3 * 3600, 400 * 86_400]) * (direction === 'ahead' ? 1 : -1);
      const reboots = pick([false, true]);
      stage.say(`the clock of ${victim.name} is off by ${offsetSeconds} s${reboots ? ', and it boots so' : ''}`);
      if (reboots) await victim.powerOff();
      stage.setClock(victim, offsetSeconds);
      await victim.powerOn();
      const seconds = Number(await victim.type('node -p Date.now()/1000'));
      if (Math.abs(seconds - Date.now() / 1000 - offsetSeconds) > 100) throw new Error('the clock did not jump');
      await hold(stage, strike);
      stage.setClock(victim, 0);
    },
  };
}

export const clockAhead = clockJump('ahead');
export const clockBack = clockJump('back');
