import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { cpuMs, loadTarget, slowMs } from './targets.ts';

// The working directory has the name of the target, and takes the findings.
const target = await loadTarget(basename(process.cwd()));
const knownFailures = new Set<string>();
const repetition = Buffer.from('«');
/** Inputs with repetitions are slow, so they get at most a fifth of the time. */
let repetitionCreditMs = 0;

// Most inputs end in an error, whose stack would cost more than the parsing. `--replay` prints it.
Error.stackTraceLimit = 0;

function keep(input: Buffer, kind: 'failed' | 'slow', description: string): void {
  const file = `findings/${kind}-${createHash('sha256').update(input).digest('hex').slice(0, 12)}`;
  writeFileSync(file, input);
  console.error(`${file}: ${description.slice(0, 1_000)}`);
}

/** Keeps the first input for each kind of failure, and goes on: one finding must not end the search for others. */
function failed(input: Buffer, error: unknown): void {
  const kind = String(error).replaceAll(/\d+/g, '').slice(0, 80);
  if (!knownFailures.has(kind)) keep(input, 'failed', String(error));
  knownFailures.add(kind);
}

export function fuzz(input: Buffer): Promise<void> | undefined {
  const repeats = input.includes(repetition);
  if (repeats && repetitionCreditMs < 0) return undefined;
  const startMs = cpuMs();
  const ended = (): undefined => {
    const tookMs = cpuMs() - startMs;
    repetitionCreditMs += repeats ? -tookMs : tookMs / 4;
    if (tookMs > slowMs) keep(input, 'slow', `${Math.round(tookMs)} ms with instrumentation`);
  };
  try {
    const result = target.check(Buffer.from(input));
    if (result instanceof Promise) return result.catch((error: unknown) => failed(input, error)).then(ended);
  } catch (error) {
    failed(input, error);
  }
  return ended();
}
