import type { SeededRandom } from '@trireme/testkit';
import type { SimulatedCluster } from '../../node/create-cluster.ts';
import type { ApiCall, Interference } from '../api-links.ts';
import type { DiskHealth } from '../faulty-world.ts';
import type { OperatorProcess } from '../operator-process.ts';

/** The parts that can fail. */
export interface FaultTargets {
  readonly cluster: SimulatedCluster;
  readonly disks: readonly DiskHealth[];
  readonly operator: OperatorProcess | undefined;
  readonly interferences: Set<Interference>;
}

/** One occurrence of a fault. */
export interface Strike extends FaultTargets {
  readonly random: SeededRandom;
  /** Picks a candidate that no other fault uses, and reserves it until this fault ends. */
  reserve<T extends object>(candidates: readonly T[]): T | undefined;
  /** Records that the fault has begun. Resolves when it must end: after up to one of the given durations. */
  last(what: string, durationsMs?: readonly number[]): Promise<void>;
}

/** Causes a fault and ends it again. Does nothing if it has no target now. */
export type Fault = (strike: Strike) => Promise<void>;

export async function interfere(strike: Strike, until: Promise<unknown>, interference: Interference): Promise<void> {
  strike.interferences.add(interference);
  await until;
  strike.interferences.delete(interference);
}

/** Calls `kill` when a chosen request has taken effect, before its client learns that. Without such a request, after two seconds. */
export async function killAfterRequest(
  strike: Strike,
  affects: (call: ApiCall) => boolean,
  kill: () => void,
): Promise<void> {
  const killed = Promise.withResolvers<void>();
  let isDue = true;
  const killOnce = (): void => {
    if (isDue) kill();
    isDue = false;
    killed.resolve();
  };
  strike.cluster.time.after(2000, killOnce);
  await interfere(strike, killed.promise, {
    affects,
    request: (send) => send().finally(() => strike.random.chance(0.3) && killOnce()),
  });
}
