/**
 * Time limits, retries, mutual exclusion, caches with expiry and background tasks. Time is a port, so all of them work
 * under virtual time.
 *
 * @example
 * const tasks = new TaskGroup((name, error) => logger.log('error', `${name} failed`, { error: messageOf(error) }));
 * tasks.start('heartbeat', async (signal) => {
 *   while (!signal.aborted) {
 *     const isSent = await withTimeout(time, 2000, sendHeartbeat, () => false, signal);
 *     await sleep(time, isSent ? 10_000 : 1000, signal);
 *   }
 * });
 * await tasks.stop();
 */

export { followRedirects } from './follow-redirects.ts';
export { KeyedMutex } from './keyed-mutex.ts';
export { type NextRun, RetryLoop } from './retry-loop.ts';
export { Semaphore } from './semaphore.ts';
export { TaskGroup } from './task-group.ts';
export { TtlCache } from './ttl-cache.ts';
export { unlessAborted, untilAborted } from './unless-aborted.ts';
export { resolveReference, urlAt } from './urls.ts';
export { withTimeout } from './with-timeout.ts';
