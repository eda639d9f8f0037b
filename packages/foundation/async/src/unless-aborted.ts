import type { CancelSignal } from '@trireme/ports';

/**
 * Waits for a call, but no longer than until the signal aborts; the result is undefined then. The call continues, and a later
 * failure is ignored.
 */
export function unlessAborted<T>(call: Promise<T>, signal: CancelSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => resolve(undefined);
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
    call.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/** Resolves when `signal` has aborted. */
export function untilAborted(signal: CancelSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    signal.addEventListener('abort', resolve);
  });
}
