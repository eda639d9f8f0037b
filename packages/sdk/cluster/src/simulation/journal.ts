import { getOwn, setOwn } from '@trireme/base';
import { type Clock, type Logger, silentLogger } from '@trireme/ports';
import { createTraceLogger } from '@trireme/testkit';

export interface Violation {
  /** The name of the check that failed. */
  readonly checker: string;
  readonly what: string;
  /** The object that it is about, if the check knows one: 'ConfigMap default/settings'. */
  readonly object?: string | undefined;
  /** The time of the write that caused it, if that is known. */
  readonly atMs?: number | undefined;
}

/** The record of one seed. It ends with the first violation. */
export interface Journal {
  readonly violation: Violation | undefined;
  readonly counts: Readonly<Record<string, number>>;
  /** Writes to the trace. */
  readonly logger: Logger;
  /** `text` is called only if a trace is wanted. */
  trace(source: string, text: () => string): void;
  count(name: string): void;
  fail(checker: string, what: string, details?: Pick<Violation, 'object' | 'atMs'>): void;
  /** Reports an error that no code has handled. */
  crash(error: unknown): void;
}

export function createJournal(clock: Clock, print: ((line: string) => void) | undefined): Journal {
  const counts: Record<string, number> = {};
  let violation: Violation | undefined;
  const trace: Journal['trace'] = (source, text) => {
    if (!violation) print?.(`${(clock.monotonic() / 1000).toFixed(3).padStart(8)} ${source.padEnd(7)} ${text()}`);
  };
  const fail: Journal['fail'] = (checker, what, details) => {
    trace('FAILED', () => checker);
    violation ??= { ...details, checker, what };
  };
  return {
    get violation() {
      return violation;
    },
    counts,
    logger: print ? createTraceLogger((line) => trace('log', () => line.trim())) : silentLogger,
    trace,
    count(name) {
      setOwn(counts, name, (getOwn(counts, name) ?? 0) + 1);
    },
    fail,
    crash: (error) => fail('no-crash', (error instanceof Error && error.stack) || String(error)),
  };
}
