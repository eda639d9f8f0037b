import type { SeededRandom } from '@trireme/testkit';
import type { Journal } from '../journal.ts';
import {
  conflicts,
  expiredWatches,
  lostAnswers,
  lostRequests,
  operatorCrash,
  slowRequests,
  staleWatches,
} from './client-faults.ts';
import type { Fault, FaultTargets, Strike } from './fault.ts';
import { fullDisk, memberCrash, memberPartition, memberRestart, slowDisk } from './member-faults.ts';
import { containerCrash, kubeletCrash, nodeCrash, nodePartition } from './node-faults.ts';

const faults = {
  'operator-crash': operatorCrash,
  'stale-watches': staleWatches,
  'expired-watches': expiredWatches,
  conflicts,
  'lost-requests': lostRequests,
  'lost-answers': lostAnswers,
  'slow-requests': slowRequests,
  'member-crash': memberCrash,
  'member-restart': memberRestart,
  'member-partition': memberPartition,
  'slow-disk': slowDisk,
  'full-disk': fullDisk,
  'node-crash': nodeCrash,
  'node-partition': nodePartition,
  'kubelet-crash': kubeletCrash,
  'container-crash': containerCrash,
} as const satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;
export const faultNames = Object.keys(faults) as readonly FaultName[];

/** A seed has only a few kinds of faults, so that each occurs often and meets the others (swarm testing). */
const kindsPerSeed = 4;
/** The longest duration exceeds the leases of leader elections. */
const usualDurationsMs = [1000, 1000, 3000, 3000, 3000, 8000, 8000, 8000, 8000, 25_000];

interface FaultDeps {
  readonly targets: FaultTargets;
  readonly random: SeededRandom;
  readonly journal: Journal;
  /** The positions of the faults that happen. Absent: all. */
  readonly only?: readonly number[] | undefined;
  /** Gets the position of each fault that begins. */
  readonly onFault: (position: number) => void;
}

/** Begins faults at random moments within `durationMs`. They overlap. Resolves when all have ended. */
export async function inflictFaults(deps: FaultDeps, allowed: readonly FaultName[], durationMs: number): Promise<void> {
  const { targets, random } = deps;
  if (allowed.length === 0) return;
  const kinds = Array.from({ length: kindsPerSeed }, () => random.pick(allowed));
  const reserved = new Set<object>();
  const strikes = Array.from({ length: Math.ceil(durationMs / random.pick([1000, 2000])) }, async (_, position) => {
    // The first fault meets the first steps of the scenario.
    if (position > 0) await targets.cluster.sleep(random.below(durationMs));
    // A fault that is left out draws its numbers too, so that the others stay the same.
    const [name, own] = [random.pick(kinds), random.fork()];
    if (deps.only && !deps.only.includes(position)) return;
    deps.onFault(position);
    await strikeOnce({ ...deps, random: own }, name, reserved);
  });
  await Promise.all(strikes);
}

async function strikeOnce(deps: FaultDeps, name: FaultName, reserved: Set<object>): Promise<void> {
  const { targets, journal, random } = deps;
  const own: object[] = [];
  const strike: Strike = {
    ...targets,
    random,
    reserve(candidates) {
      const free = candidates.filter((candidate) => !reserved.has(candidate));
      if (free.length === 0) return undefined;
      const picked = random.pick(free);
      reserved.add(picked);
      own.push(picked);
      return picked;
    },
    last(what, durationsMs = usualDurationsMs) {
      const ms = Math.round((random.pick(durationsMs) * (1 + random.float())) / 2);
      journal.count(name);
      journal.trace('fault', () => `${name}${ms > 0 ? ` for ${(ms / 1000).toFixed(1)} s` : ''}: ${what}`);
      return targets.cluster.sleep(ms);
    },
  };
  await faults[name](strike);
  for (const target of own) reserved.delete(target);
}
