import { TaskGroup, unlessAborted } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ApiClient, InformerFactory, WorkQueueOptions } from '@trireme/client';
import type { World } from '@trireme/ports';
import { createPace } from '@trireme/ports';
import type { Cloud } from '../cloud/cloud.ts';
import type { Controller } from '../controller.ts';
import { createCloudCaller } from './cloud-caller.ts';
import { type ControllerMetrics, type ControllerRunner, createControllerRunner } from './controller-runner.ts';
import { createReconcileMetrics, type ReconcileMetrics } from './reconcile-metrics.ts';
import { createServedResources } from './served-resources.ts';

/**
 * Runs controllers against a cluster. A controller starts once the server serves every resource that the controller declares,
 * which can be later than the host.
 */
export interface ReconcileHost {
  /** Resolves once every controller whose resources are served has started. */
  start(): Promise<void>;
  /** Takes no more keys, and resolves once the plans in progress have ended. The caller stops the informers. */
  stop(): Promise<void>;
  /** By controller name. */
  metrics(): Readonly<Record<string, ControllerMetrics>>;
}

export interface ReconcileHostDeps extends World {
  /** Reads what all controllers share. */
  readonly client: ApiClient;
  /** The client for the writes of a controller. Default: `client`. */
  readonly clientOf?: ((controller: Controller) => ApiClient | undefined) | undefined;
  readonly informers: InformerFactory;
  readonly controllers: readonly Controller[];
  /** Needed for the controllers of a cloud. */
  readonly cloud?: Cloud | undefined;
  /** Shared by all hosts of a process. By default, metrics are not shown. */
  readonly metrics?: ReconcileMetrics | undefined;
}

export interface ReconcileHostOptions {
  /** Keys of one controller that are worked on at the same time. Default 5. */
  readonly concurrency?: number;
  /** Default 30 000. */
  readonly maxWaitMs?: number;
  readonly backoff?: WorkQueueOptions;
}

export function createReconcileHost(deps: ReconcileHostDeps, options: ReconcileHostOptions = {}): ReconcileHost {
  const { informers, time, random, logger, controllers, metrics = createReconcileMetrics(time) } = deps;
  const { concurrency = 5, maxWaitMs = 30_000, backoff } = options;
  const tasks = new TaskGroup((name, error) => logger.log('error', `${name} failed`, { error: messageOf(error) }));
  const served = createServedResources(
    { client: deps.client, informers, time, logger, tasks },
    { follow: controllers.some(({ watchServed }) => watchServed), shared: controllers.flatMap(resourcesOf) },
  );
  const cloud = deps.cloud && createCloudCaller(deps.cloud, time);
  // A start with 100,000 pods takes longer than the leader's Lease lasts, so its renewals must come in between.
  const pace = createPace(time, 100);
  const started = new Map<string, ControllerRunner>();

  const startServed = async (): Promise<void> => {
    if (tasks.signal.aborted) return;
    const ready = controllers.filter((each) => !started.has(each.name) && served.serves(neededBy(each)));
    const runners = ready.map((controller) => {
      const series = metrics.of(controller.name);
      const client = deps.clientOf?.(controller) ?? deps.client;
      const runnerDeps = { client, informers, served, cloud, series, pace, time, random, logger };
      const runner = createControllerRunner(runnerDeps, controller, { concurrency, maxWaitMs, backoff });
      started.set(controller.name, runner);
      return runner;
    });
    await Promise.all(runners.map((runner) => runner.start()));
  };

  return {
    async start() {
      await served.start();
      await startServed();
      const waiting = controllers.filter(({ name }) => !started.has(name)).map(({ name }) => name);
      if (waiting.length > 0) {
        logger.log('info', 'controllers wait for resources that the server does not serve', {
          waiting: waiting.join(),
        });
      }
      served.subscribe(() => tasks.start('start controllers', (signal) => unlessAborted(startServed(), signal)));
    },
    async stop() {
      cloud?.stop();
      await Promise.all([tasks.stop(), ...[...started.values()].map((runner) => runner.stop())]);
    },
    metrics: () => Object.fromEntries([...started].map(([name, runner]) => [name, runner.metrics()])),
  };
}

function resourcesOf({ reads, watches }: Pick<Controller, 'reads' | 'watches'>) {
  return [...reads, ...watches.map(({ ref }) => ref)];
}

function neededBy(controller: Controller) {
  return resourcesOf(controller).filter((ref) => !controller.optionalReads?.includes(ref));
}
