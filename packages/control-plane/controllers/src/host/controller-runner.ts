import { type NextRun, RetryLoop, TaskGroup } from '@trireme/async';
import { messageOf } from '@trireme/base';
import {
  type ClientDeps,
  createEventRecorder,
  createWorkQueue,
  type InformerFactory,
  type WorkQueue,
  type WorkQueueOptions,
} from '@trireme/client';
import type { ApiObject } from '@trireme/schema';
import type { Controller, Plan, Watch } from '../controller.ts';
import type { CloudCaller } from './cloud-caller.ts';
import { createInformerView, type InformerView } from './informer-view.ts';
import { createKeyCooldown } from './key-cooldown.ts';
import { createOwnWrites } from './own-writes.ts';
import { createPlanExecutor, type PlanOutcome } from './plan-executor.ts';
import type { ControllerSeries } from './reconcile-metrics.ts';
import type { ServedResources } from './served-resources.ts';

/** The controller's counters, and the current size of its queue. */
export interface ControllerMetrics {
  readonly reconciles: number;
  /** Reconciles whose plan was refused or outdated, or that threw. */
  readonly failures: number;
  readonly conflicts: number;
  readonly writes: number;
  readonly waits: number;
  readonly expiredWaits: number;
  readonly panics: number;
  readonly queued: number;
  readonly delayed: number;
  readonly active: number;
}

export interface ControllerRunner {
  readonly controller: Controller;
  /** Resolves once the declared resources are synced and the keys of their objects are queued. */
  start(): Promise<void>;
  /** Takes no more keys, and resolves once the plans in progress have ended. */
  stop(): Promise<void>;
  metrics(): ControllerMetrics;
}

export interface ControllerRunnerDeps extends ClientDeps {
  readonly informers: InformerFactory;
  readonly served: ServedResources;
  readonly cloud?: CloudCaller | undefined;
  readonly series: ControllerSeries;
  /** Shared by the controllers of a host. See `createPace`. */
  readonly pace: () => Promise<void> | undefined;
}

export interface ControllerRunnerOptions {
  /** The maximum number of concurrent reconciles. */
  readonly concurrency: number;
  /** How long a key waits for the cache to show the controller's last writes before a warning is logged. */
  readonly maxWaitMs: number;
  readonly backoff?: WorkQueueOptions | undefined;
}

export function createControllerRunner(
  deps: ControllerRunnerDeps,
  controller: Controller,
  options: ControllerRunnerOptions,
): ControllerRunner {
  const { time, series, served } = deps;
  const queue = createWorkQueue({ ...options.backoff, ...controller.backoff, observer: series.queue });
  const view = createInformerView(
    deps.informers,
    controller.reads,
    `${controller.name}-controller`,
    controller.optionalReads,
  );
  const reconciler = createReconciler(deps, controller, { queue, view, wake: () => loop.wake() }, options.maxWaitMs);
  const workers = new TaskGroup(reconciler.reportPanic);
  const unsubscribe: (() => void)[] = [];
  const unsubscribeServed: (() => void)[] = [];
  let active = 0;
  let dueMs: number | undefined;

  const work = async (key: string): Promise<void> => {
    active++;
    await reconciler.reconcile(key).finally(() => {
      active--;
      queue.done(key);
      loop.wake();
    });
  };
  const dispatch = async (signal: AbortSignal, isDue: boolean): Promise<NextRun> => {
    // Waits at least one microtask, so that all events of a burst are queued first.
    await deps.pace();
    // Rounding can make the timer fire a fraction of a millisecond early.
    const nowMs = Math.max(time.monotonic(), isDue ? (dueMs ?? 0) : 0);
    while (!signal.aborted && active < options.concurrency) {
      const key = queue.take(nowMs);
      if (key === undefined) break;
      if (reconciler.delays(key)) queue.done(key);
      else workers.start(key, () => work(key));
    }
    // While all workers are busy no timer is needed: the next one that ends wakes the loop.
    dueMs = active < options.concurrency ? queue.nextDueMs() : undefined;
    return { afterMs: dueMs === undefined ? undefined : dueMs - time.monotonic() };
  };
  const onFailure = (error: unknown): void => reconciler.reportPanic('', error);
  const loop = new RetryLoop(time, { run: dispatch, onFailure, retry: { initialMs: 1000, maxMs: 1000 } });

  const listen = (watch: Watch): (() => void) => {
    const enqueue = (object: ApiObject, old: ApiObject | undefined): void => {
      const keys = watch.keys(object, view, old);
      for (const key of keys) queue.add(key);
      if (keys.length > 0) loop.wake();
    };
    return deps.informers.informer(watch.ref).subscribe({
      added: (object) => enqueue(object, undefined),
      updated: enqueue,
      deleted: (object) => enqueue(object, undefined),
    });
  };

  /** Subscribes again when the served resources change. Each object is then reported again, as `watchServed` requires. */
  const followServed = (): void => {
    if (workers.signal.aborted || !controller.watchServed || view.served === served.followed) return;
    view.serve(served.followed);
    for (const off of unsubscribeServed.splice(0)) off();
    for (const ref of view.served) unsubscribeServed.push(listen(controller.watchServed(ref)));
  };

  const absent = new Set(controller.optionalReads);
  /** Syncs the optional resources that the server has begun to serve. Resolves with their watches. */
  const includeServed = async (): Promise<readonly Watch[]> => {
    const added = [...absent].filter((ref) => served.serves([ref]) && absent.delete(ref));
    await Promise.all(added.map((ref) => deps.informers.informer(ref).whenSynced()));
    for (const ref of added) view.include(ref);
    return controller.watches.filter(({ ref }) => added.includes(ref));
  };
  const listenTo = (watches: readonly Watch[]): void => {
    if (!workers.signal.aborted) unsubscribe.push(...watches.map(listen));
  };

  return {
    controller,
    async start() {
      const needed = controller.watches.filter(({ ref }) => !absent.has(ref));
      const watched = needed.map(({ ref }) => deps.informers.informer(ref).whenSynced());
      const [optional] = await Promise.all([includeServed(), view.whenSynced(), ...watched]);
      const turn = deps.pace();
      if (turn) await turn;
      if (workers.signal.aborted) return;
      listenTo([...needed, ...optional]);
      if (absent.size > 0) {
        const followOptional = (): void => void (workers.signal.aborted || includeServed().then(listenTo));
        served.subscribe(followOptional);
        followOptional();
      }
      followServed();
      served.subscribe(followServed);
      loop.wake();
    },
    async stop() {
      for (const off of [...unsubscribe, ...unsubscribeServed]) off();
      reconciler.stop();
      await Promise.all([loop.stop(), workers.stop()]);
    },
    metrics: () => ({ ...countsOf(series), queued: queue.size, delayed: queue.delayed, active }),
  };
}

function countsOf(series: ControllerSeries) {
  return {
    reconciles: Object.values(series.results).reduce((sum, { value }) => sum + value, 0),
    failures: series.results.error.value,
    conflicts: series.conflicts.value,
    writes: series.writes.value,
    waits: series.waits.value,
    expiredWaits: series.expiredWaits.value,
    panics: series.panics.value,
  };
}

/** Reconciles single keys, and queues them again if they need it. `wake` is called after a key was queued from outside a reconcile. */
function createReconciler(
  deps: ControllerRunnerDeps,
  controller: Controller,
  { queue, view, wake }: { readonly queue: WorkQueue; readonly view: InformerView; readonly wake: () => void },
  maxWaitMs: number,
) {
  const { client, served, cloud, series, time, random } = deps;
  const component = `${controller.name}-controller`;
  const logger = deps.logger.with({ controller: controller.name });
  const ownWrites = createOwnWrites(view, time, maxWaitMs);
  const recorder = createEventRecorder({ client, time, random, logger }, { component });
  const stopped = new AbortController();
  const { signal } = stopped;
  const executor = createPlanExecutor({ client, served, cloud, signal, recorder, logger, fieldManager: component });
  const parked = new Set<string>();
  const requeue = (key: string): void => {
    queue.add(key);
    wake();
  };
  const cooldown = createKeyCooldown(time, requeue);

  /** Delays a key until the cache shows the writes of its last reconcile. Returns false if the cache is current. */
  const park = (key: string): boolean => {
    if (parked.has(key)) return true;
    const shown = ownWrites.whenShown(key);
    if (!shown) return false;
    series.waits.add(1);
    parked.add(key);
    void shown.then((inTime) => {
      if (!inTime) {
        series.expiredWaits.add(1);
        logger.log('warn', 'a watch is behind; the key waits until it shows the last writes', { key });
      }
      parked.delete(key);
      requeue(key);
    });
    return true;
  };

  const reportPanic = (key: string, error: unknown): undefined => {
    series.panics.add(1);
    logger.log('error', 'reconcile threw', { key, error: messageOf(error) });
  };

  const decide = (key: string): Plan | undefined => {
    try {
      return controller.reconcile(key, view, time.now(), time.monotonic());
    } catch (error) {
      return reportPanic(key, error);
    }
  };

  const reconcile = async (key: string): Promise<void> => {
    const startedMs = time.monotonic();
    const plan = decide(key);
    cooldown.begin(key, time.monotonic() - startedMs);
    // `perform` can throw too: a plan may contain callbacks that run on the server's answers.
    const outcome = await (plan && executor.perform(plan).catch((error: unknown) => reportPanic(key, error)));
    if (!plan || !outcome) {
      series.results.error.add(1);
      queue.addRateLimited(key, time.monotonic());
      return;
    }
    series.seconds.observe((time.monotonic() - startedMs) / 1000);
    ownWrites.record(key, outcome.writes);
    const [failure] = outcome.failures;
    if (failure) logger.log('info', 'a plan failed and will be retried', { key, error: failure.message });
    settle(deps, queue, key, plan, outcome);
  };

  const stop = (): void => {
    stopped.abort();
    ownWrites.stop();
  };
  return { delays: (key: string) => cooldown.delays(key) || park(key), reconcile, reportPanic, stop };
}

function settle(
  { series, time }: ControllerRunnerDeps,
  queue: WorkQueue,
  key: string,
  plan: Plan,
  outcome: PlanOutcome,
): void {
  const { performed, conflict, failures } = outcome;
  const nowMs = time.monotonic();
  series.writes.add(performed);
  if (conflict) series.conflicts.add(1);
  const failed = conflict || failures.length > 0;
  const { requeueAfterMs } = plan;
  series.results[failed ? 'error' : requeueAfterMs === undefined ? 'success' : 'requeue_after'].add(1);
  if (failed) queue.addRateLimited(key, nowMs);
  else queue.forget(key);
  if (requeueAfterMs !== undefined) queue.addAfter(key, requeueAfterMs, nowMs);
}
