import { untilAborted } from '@trireme/async';
import { createApiClient, createInformerFactory, createLeaderElector } from '@trireme/client';
import type { Controller } from '@trireme/controllers';
import { createReconcileHost } from '@trireme/controllers/host';
import {
  type CancelSignal,
  type HttpTransport,
  type Logger,
  type Random,
  silentLogger,
  type Time,
} from '@trireme/ports';
import { type OptionNames, refuseUnknownOptions } from './known-options.ts';

export interface ControllerPorts {
  readonly transport: HttpTransport;
  readonly time: Time;
  readonly random: Random;
  /** Gets refused writes and exceptions of `reconcile`. Default: no logs. */
  readonly logger?: Logger | undefined;
}

export interface StartControllersOptions {
  /** The objects that each controller reconciles at the same time. Default 5. */
  readonly concurrency?: number | undefined;
  /** The controllers run only while this process holds the Lease. `identity` must differ between processes. */
  readonly leaderElection?:
    | { readonly name: string; readonly namespace: string; readonly identity: string }
    | undefined;
}

export interface RunningControllers {
  /** Resolves when the writes in progress have ended, and the Lease is released. */
  stop(): Promise<void>;
}

const optionNames: OptionNames<StartControllersOptions> = { concurrency: true, leaderElection: true };

/** Runs controllers with the informers, queues and retries of the cluster's own. Each starts once the server serves its resources. */
export function startControllers(
  ports: ControllerPorts,
  controllers: readonly Controller[],
  options: StartControllersOptions = {},
): RunningControllers {
  refuseUnknownOptions('start controllers', options, optionNames);
  const { transport, time, random, logger = silentLogger } = ports;
  const { concurrency = 5, leaderElection } = options;
  const deps = { client: createApiClient(transport, { time }), time, random, logger };
  const lead = async (signal: CancelSignal): Promise<void> => {
    const informers = createInformerFactory(deps);
    const host = createReconcileHost({ ...deps, informers, controllers }, { concurrency });
    const aborted = untilAborted(signal);
    await Promise.race([host.start().then(() => aborted), aborted]);
    await host.stop();
    informers.stop();
  };
  const stopping = new AbortController();
  const run = leaderElection ? createLeaderElector(deps, { ...leaderElection, lead }).run : lead;
  const running = run(stopping.signal);
  return {
    async stop() {
      stopping.abort();
      await running;
    },
  };
}
