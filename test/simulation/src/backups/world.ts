import { minuteMs } from '@trireme/base';
import { sleep, type Time } from '@trireme/ports';
import { createPeerNetwork, type PeerNetwork } from '@trireme/testkit';
import { createSeedWorld, type SeedWorld } from '../world/seed-world.ts';
import { createMachine, type Machine, type Process } from './machine.ts';
import type { Storage } from './restic-program.ts';

/** The machines, the network and the storage of one seed. */
export interface World extends SeedWorld {
  readonly peers: PeerNetwork;
  readonly machines: readonly Machine[];
  /** The commands of the operator, on a machine without faults. */
  readonly laptop: Process;
  readonly storage: Storage;
  /** Between two scheduled copies. */
  readonly intervalMs: number;
  /** Waits for a random time within these limits. */
  pause(leastMinutes: number, mostMinutes: number): Promise<void>;
  /** Tells the network which members reach each other. Call it when a machine is cut off or returns, and for a new member. */
  rewire(): void;
}

export function createWorld(seed: number, size: number, print: ((line: string) => void) | undefined): World {
  const base = createSeedWorld(seed, print);
  const { loop, random } = base;
  const machines = Array.from({ length: size }, (_, at) => createMachine(base, `m${at + 1}`));
  const peers = createPeerNetwork({ time: loop, random: random.fork() });
  return {
    ...base,
    peers,
    machines,
    laptop: createMachine(base, 'laptop').start('operator'),
    storage: {
      repository: undefined,
      isUnmounted: false,
      isUnreachable: false,
      made: 0,
      downloads: new Map(),
      onInit: () => undefined,
    },
    intervalMs: (random.chance(0.25) ? 40 : 12) * minuteMs,
    pause: (least, most) => sleep(loop, (least + (most - least) * random.float()) * minuteMs),
    rewire() {
      peers.partition(
        machines.flatMap(({ isCutOff, disk }) => (disk.record && !isCutOff ? [BigInt(disk.record.id)] : [])),
      );
    },
  };
}

/** For product code that polls: a seed lasts hours, and cannot afford a turn every second. */
export function slowed(time: Time, leastMs: number): Time {
  return { ...time, after: (delayMs, callback) => time.after(Math.max(delayMs, leastMs), callback) };
}
