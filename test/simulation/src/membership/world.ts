import { createSeedWorld, type SeedWorld } from '../world/seed-world.ts';
import { createNetwork, type Network } from './network.ts';
import { createSimulatedPki, type SimulatedPki } from './simulated-pki.ts';

/** What all parts of one seed share. */
export interface World extends SeedWorld {
  readonly pki: SimulatedPki;
  readonly network: Network;
  /** No further faults and rotations begin. */
  isCalm: boolean;
}

export function createWorld(seed: number, print: ((line: string) => void) | undefined): World {
  const world = createSeedWorld(seed, print);
  const pki = createSimulatedPki(world.random.fork());
  return { ...world, pki, network: createNetwork(world.random.fork(), pki), isCalm: false };
}
