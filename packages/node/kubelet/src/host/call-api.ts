import { StatusError } from '@trireme/api-machinery';
import { Semaphore, withTimeout } from '@trireme/async';
import { CodedError, hasCode } from '@trireme/base';
import type { CancelSignal, Timers } from '@trireme/ports';

/** Without a deadline, a connection that hangs would stop heartbeats and pods. */
const apiDeadlineMs = 10_000;

/**
 * Calls the API. At the deadline the promise rejects, and the signal of the call aborts. `what`: the action, for the error.
 */
export function callApi<T>(timers: Timers, what: string, call: (signal: CancelSignal) => Promise<T>): Promise<T> {
  return withTimeout(timers, apiDeadlineMs, call, () => {
    throw new CodedError('timeout', `${what}: the API did not answer within ${apiDeadlineMs / 1000} s`);
  });
}

/** If a call misses its deadline, the waiting calls fail with it: they would wait for a silent server one after another. */
export function limitApiCalls(limit: number): Semaphore {
  return new Semaphore(limit, (error) => hasCode(error, 'timeout'));
}

/** True if the error, or a cause of it, says only that no server can answer now. */
export function isApiOutage(error: unknown): boolean {
  if (error instanceof StatusError) return error.status.code === 503 || error.status.code === 504;
  if (['timeout', 'unreachable', 'broken-off'].some((code) => hasCode(error, code))) return true;
  return error instanceof Error && isApiOutage(error.cause);
}
