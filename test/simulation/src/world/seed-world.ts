import type { Logger } from '@trireme/ports';
import {
  createDigest,
  createEventLoop,
  createSeededRandom,
  createTraceLogger,
  type Digest,
  type EventLoop,
  type SeededRandom,
} from '@trireme/testkit';
import type { SimulationReport } from '../simulate.ts';

/** The time, the random numbers and the results of one seed. */
export interface SeedWorld {
  readonly seed: number;
  readonly loop: EventLoop;
  readonly random: SeededRandom;
  readonly logger: Logger;
  readonly digest: Digest;
  readonly counts: Record<string, number>;
  /** The first violation. */
  violation(): SimulationReport['violation'];
  fail(checker: string, what: string): void;
  /** Counts and traces an event. */
  note(name: string, details?: string): void;
}

export function createSeedWorld(seed: number, print: ((line: string) => void) | undefined): SeedWorld {
  const digest = createDigest();
  const loop = createEventLoop({ event: (nowMs) => digest.mix(nowMs * 1000) });
  const trace = (line: string): void => print?.(`${(loop.monotonic() / 1000).toFixed(3).padStart(8)} ${line}`);
  const counts: Record<string, number> = {};
  let violation: SimulationReport['violation'];
  return {
    seed,
    loop,
    random: createSeededRandom(seed),
    logger: createTraceLogger(trace),
    digest,
    counts,
    violation: () => violation,
    fail(checker, what) {
      violation ??= { checker, what };
    },
    note(name, details = '') {
      counts[name] = (counts[name] ?? 0) + 1;
      trace(`${name} ${details}`);
    },
  };
}

/** Runs a seed. A rejection that nothing handles is a violation. `messages` is read at the end. */
export async function reportSeed(
  world: SeedWorld,
  run: () => Promise<void>,
  messages: () => number,
): Promise<SimulationReport> {
  const stray = (error: unknown): void => world.fail('stray-rejection', String((error as Error)?.stack ?? error));
  process.on('unhandledRejection', stray);
  await run().catch(stray);
  process.off('unhandledRejection', stray);
  const { seed, loop, digest, counts } = world;
  return {
    seed,
    digest: digest.value,
    events: loop.events,
    virtualMs: loop.monotonic(),
    messages: messages(),
    violation: world.violation(),
    counts,
  };
}
