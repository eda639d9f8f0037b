/** A pure computation that yields where its caller may let other work run. */
export type Pausable<Result> = Generator<void, Result, void>;

export function runAtOnce<Result>(work: Pausable<Result>): Result {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}

export async function runWithPauses<Result>(
  work: Pausable<Result>,
  pause: (() => Promise<void>) | undefined,
): Promise<Result> {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
    if (pause) await pause();
  }
}
