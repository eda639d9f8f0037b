import { untilAborted } from '@trireme/async';
import { splitRanges } from '@trireme/base';
import { createMetrics, type Metrics } from '@trireme/base/metrics';
import {
  type ApiClient,
  actingAs,
  createEventRecorder,
  createInformerFactory,
  createLeaderElector,
  createLeanDecoder,
  decodingWith,
} from '@trireme/client';
import {
  accountOf,
  type Cloud,
  type Controller,
  createControllers,
  createOwnControllers,
  type LoadBalancerAddresses,
  type RootCaOptions,
} from '@trireme/controllers';
import { createReconcileHost, createReconcileMetrics, type ReconcileMetrics } from '@trireme/controllers/host';
import type { AcmeClient, CancelSignal, Logger, Random, Time } from '@trireme/ports';
import { defaultPlugins } from '@trireme/scheduler';
import {
  type CallExtender,
  createSchedulerHost,
  createSchedulerMetrics,
  type SchedulerHostOptions,
  type SchedulerMetrics,
} from '@trireme/scheduler/host';

/** The scheduler and the controllers of one member. Each works only while this member holds its lease. */
export interface ControlLoops {
  /** Takes part in both elections until `signal` aborts. Resolves once all work has ended. */
  run(signal: CancelSignal): Promise<void>;
  readonly leads: { readonly controllers: boolean; readonly scheduler: boolean };
}

export interface ControlLoopsDeps {
  /** Each part has its own identity, and so only the permissions that it needs. */
  readonly clients: { readonly controllers: ApiClient; readonly scheduler: ApiClient };
  readonly time: Time;
  readonly random: Random;
  readonly logger: Logger;
  /** The clock of the leader elections. Default: `time`. */
  readonly electionTime?: Time | undefined;
  /** The registry for metrics. By default, metrics are not shown. */
  readonly metrics?: Metrics | undefined;
  /** Needed if the scheduler has extenders. */
  readonly callExtender?: CallExtender | undefined;
}

export interface ControlLoopsOptions extends RootCaOptions {
  /** The holder identity in the leases. Must be unique among the members. */
  readonly identity: string;
  /** One range, or one of each family with a comma between them. The first is the primary. */
  readonly podCidr: string;
  readonly serviceCidr: string;
  /** Parts that other programs replace. Controllers that a kube-controller-manager lacks run nevertheless, with their own lease. */
  readonly disabled?: readonly ControlLoop[] | undefined;
  readonly cloud?: Cloud | undefined;
  /** The addresses for Services of type LoadBalancer. Absent: those of the cloud, otherwise those of the nodes. */
  readonly loadBalancerAddresses?: LoadBalancerAddresses | undefined;
  /** Gets the certificates of Ingresses and Gateways. 'off' removes the state of earlier orders. */
  readonly acme?: AcmeClient | 'off' | undefined;
  /** Whether the nodes serve Ingresses. Default 'on'. Only a given 'on' creates the kinds of Traefik, such as Middleware. */
  readonly ingress?: 'on' | 'off' | undefined;
  /** Whether the cluster has the Gateway API. Default 'off'. */
  readonly gatewayApi?: 'on' | 'off' | undefined;
  /** Absent: one profile with the default plugins. */
  readonly scheduler?: SchedulerHostOptions | undefined;
}

export type ControlLoop = 'controllers' | 'scheduler';

interface World {
  readonly client: ApiClient;
  /** The same client, for informers. */
  readonly reader: ApiClient;
  readonly time: Time;
  readonly random: Random;
  readonly logger: Logger;
}

/** Controllers read the managed fields of these kinds. */
const kindsWithManagers = ['Service', 'CustomResourceDefinition'];

const leaseNamespace = 'kube-system';
const leases = {
  controllers: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  ownControllers: 'trireme-controllers',
} as const;

/** Each pod gets an event. In a burst, bindings keep the API server busy, so many events have to wait. */
const schedulerEvents = { component: 'default-scheduler', writers: 16, maxQueued: 20_000 };

export function createControlLoops(deps: ControlLoopsDeps, options: ControlLoopsOptions): ControlLoops {
  const { clients, time, random, logger, metrics = createMetrics() } = deps;
  const reconcileMetrics = createReconcileMetrics(time, metrics);
  const schedulerMetrics = createSchedulerMetrics(metrics);
  const decoder = createLeanDecoder(kindsWithManagers);
  const worldOf = (client: ApiClient): World => ({
    client,
    reader: decodingWith(client, decoder, deps),
    time,
    random,
    logger,
  });
  const elect = (name: string, world: World, lead: (signal: CancelSignal) => Promise<void>) =>
    createLeaderElector(
      { ...world, time: deps.electionTime ?? time },
      { name, namespace: leaseNamespace, identity: options.identity, lead },
    );
  const [ofControllers, ofScheduler] = [worldOf(clients.controllers), worldOf(clients.scheduler)];
  const { disabled = [] } = options;
  const isReplaced = disabled.includes('controllers');
  const controllersLease = isReplaced ? leases.ownControllers : leases.controllers;
  const controllers = elect(controllersLease, ofControllers, (signal) => {
    const led = isReplaced ? createOwnControllers(options) : allControllers(options);
    return leadControllers(ofControllers, options.cloud, reconcileMetrics, led, signal);
  });
  const scheduler = elect(leases.scheduler, ofScheduler, (signal) =>
    leadScheduler(ofScheduler, deps.callExtender, schedulerMetrics, options.scheduler, signal),
  );
  metrics.reading('leader_election_master_status', 'Whether this process holds the lease: 1 or 0.', 'gauge', () => [
    [Number(controllers.isLeader), { name: controllersLease }],
    [Number(scheduler.isLeader), { name: leases.scheduler }],
  ]);
  return {
    async run(signal) {
      await Promise.all([controllers.run(signal), disabled.includes('scheduler') || scheduler.run(signal)]);
    },
    get leads() {
      return { controllers: controllers.isLeader, scheduler: scheduler.isLeader };
    },
  };
}

function allControllers(options: ControlLoopsOptions): readonly Controller[] {
  const { podCidr, serviceCidr } = options;
  const nodeIpam = { clusterCidrs: splitRanges(podCidr), reservedCidrs: splitRanges(serviceCidr) };
  return createControllers({ ...options, nodeIpam });
}

async function leadControllers(
  deps: World,
  cloud: Cloud | undefined,
  metrics: ReconcileMetrics,
  controllers: readonly Controller[],
  signal: CancelSignal,
): Promise<void> {
  const { client, time, random, logger } = deps;
  const informers = createInformerFactory({ ...deps, client: deps.reader });
  const clientOf = (controller: Controller): ApiClient | undefined => {
    const account = accountOf(controller);
    if (account === undefined) return undefined;
    return actingAs(client, `system:serviceaccount:kube-system:${account}`, deps);
  };
  const host = createReconcileHost({ client, time, random, logger, cloud, clientOf, informers, controllers, metrics });
  try {
    await Promise.race([host.start(), untilAborted(signal)]);
    await untilAborted(signal);
  } finally {
    informers.stop();
    await host.stop();
  }
}

async function leadScheduler(
  deps: World,
  callExtender: CallExtender | undefined,
  metrics: SchedulerMetrics,
  options: SchedulerHostOptions | undefined,
  signal: CancelSignal,
): Promise<void> {
  const { client, time, random, logger } = deps;
  // Extenders and other people's plugins may read any field.
  const isOwn = ({ name }: { readonly name: string }): boolean => defaultPlugins.some((own) => own.name === name);
  const needsWhole = options?.extenders?.length || options?.profiles?.some(({ plugins }) => !plugins.every(isOwn));
  const informers = createInformerFactory({ ...deps, client: needsWhole ? client : deps.reader });
  const events = createEventRecorder(deps, schedulerEvents);
  const host = createSchedulerHost({ client, time, random, logger, callExtender, informers, events, metrics }, options);
  try {
    await Promise.race([host.start(), untilAborted(signal)]);
    await untilAborted(signal);
  } finally {
    host.stop();
    informers.stop();
  }
}
