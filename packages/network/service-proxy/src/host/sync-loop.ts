import { RetryLoop } from '@trireme/async';
import { createDeferred, messageOf } from '@trireme/base';
import type { Logger, Time, Timer } from '@trireme/ports';

export interface SyncLoop {
  /** Requests a run soon. Requests before it begins are combined. */
  request(): void;
  /** Resolves after the first successful run, or when the loop has stopped. */
  whenDone(): Promise<void>;
  /** Starts no more runs. Resolves when the current run has ended. */
  stop(): Promise<void>;
}

export interface SyncLoopOptions {
  /** The time from the end of a run to the start of the next, at least. */
  readonly minPauseMs: number;
  /** After `burst` runs in quick succession, there is one run in `everyMs`. Default: no limit. */
  readonly rate?: { readonly burst: number; readonly everyMs: number };
  /** Without a request, the next run begins after this time. */
  readonly resyncMs: number;
  /**
   * A cheap look for changes by other programs, every `checkMs` and however busy the loop is. False starts a resync. It is not
   * called during a run.
   */
  readonly isIntact?: () => Promise<boolean>;
  /** The purpose of a run, for the log: 'publish the cluster DNS'. */
  readonly what: string;
}

const checkMs = 15_000;

/**
 * A `RetryLoop` with the rate limit, backoff and log message that the network hosts share. `isResync` is true for a run
 * without a request, which should also look for changes that cause no request.
 */
export function createSyncLoop(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  options: SyncLoopOptions,
  run: (isResync: boolean) => Promise<void>,
): SyncLoop {
  const { burst, everyMs } = options.rate ?? { burst: 1, everyMs: 0 };
  const done = createDeferred<void>();
  /** The time at which a whole burst is allowed again. */
  let refilledMs = 0;
  let isRunning = false;
  let isDamaged = false;
  let isStopped = false;
  let timer: Timer | undefined;
  const check = async (): Promise<void> => {
    if (!isRunning && (await options.isIntact?.().catch(() => true)) === false) {
      isDamaged = true;
      loop.wake();
    }
    if (!isStopped) timer = time.after(checkMs, check);
  };
  const loop = new RetryLoop(time, {
    async run(_signal, isPeriodic) {
      if (options.isIntact) timer ??= time.after(checkMs, check);
      const repairs = isDamaged;
      isRunning = true;
      await run(isPeriodic || repairs).finally(() => {
        isRunning = false;
      });
      if (repairs) isDamaged = false;
      refilledMs = Math.max(refilledMs, time.monotonic()) + everyMs;
      done.resolve();
      return { afterMs: options.resyncMs };
    },
    minPauseMs: () => Math.max(options.minPauseMs, refilledMs - (burst - 1) * everyMs - time.monotonic()),
    retry: { initialMs: 500, maxMs: 30_000 },
    keepBackoff: true,
    onFailure: (error, retryMs) =>
      logger.log('warn', `could not ${options.what}, trying again`, { error: messageOf(error), retryMs }),
  });
  return {
    request: () => loop.wake(),
    whenDone: () => done.promise,
    stop() {
      isStopped = true;
      timer?.cancel();
      return loop.stop().then(done.resolve);
    },
  };
}
