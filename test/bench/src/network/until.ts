import { sleep } from '../load/window.ts';

const limitMs = 600_000;

/** Repeats `ask` until it returns true. An error counts as false. */
export async function until(what: string, ask: () => Promise<boolean>, pauseMs = 50): Promise<void> {
  const endMs = performance.now() + limitMs;
  let cause: unknown;
  while (performance.now() < endMs) {
    try {
      if (await ask()) return;
    } catch (error) {
      cause = error;
    }
    await sleep(pauseMs);
  }
  throw new Error(`wait for ${what}: not within ${limitMs / 1000} s`, { cause });
}
