import { setTimeout as sleep } from 'node:timers/promises';

/** A wait that takes this long hangs, even on a busy machine. A test sets a limit of its own only if the product promises that time. */
export const hangMs = 300_000;

/** The flag for `kubectl wait` and `kubectl rollout status`. */
export const waitLimit = `--timeout=${hangMs / 1000}s`;

/** Most attempts start kubectl, which takes 60 ms of CPU. So the pause between them grows with the time waited. */
const pauseAfter = (waitedMs: number): number => Math.min(Math.max(waitedMs / 4, 50), 1000);

/** Retries until `ask` gives an answer. After `limitMs`, it fails with the last error. */
export async function eventually<T>(what: string, ask: () => Promise<T | undefined>, limitMs = hangMs): Promise<T> {
  const startedMs = performance.now();
  let last: unknown;
  for (;;) {
    try {
      const answer = await ask();
      if (answer !== undefined) return answer;
    } catch (error) {
      last = error;
    }
    const waitedMs = performance.now() - startedMs;
    if (waitedMs > limitMs) throw new Error(`${what}: not within ${limitMs} ms`, { cause: last });
    await sleep(pauseAfter(waitedMs));
  }
}

/** `waitFor` of a cluster on the real clock, whose own default limit is too short for a busy machine. */
export function waitFor<T>(
  cluster: { waitFor<R>(what: string, condition: () => Promised<R>, options: { timeoutMs: number }): Promise<R> },
  what: string,
  condition: () => Promised<T>,
): Promise<T> {
  return cluster.waitFor(what, condition, { timeoutMs: hangMs });
}

type Absent = undefined | null | false;
type Promised<T> = Absent | T | Promise<Absent | T>;
