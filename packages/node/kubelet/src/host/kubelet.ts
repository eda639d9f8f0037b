import { RetryLoop, TaskGroup, unlessAborted, withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import { createInformerFactory, type InformerFactory } from '@trireme/client';
import type { CancelSignal, HttpHandler, Logger, Time } from '@trireme/ports';
import { podUid } from '../identity.ts';
import type { ShutdownGrace } from '../node/shutdown-stages.ts';
import { servePodResources } from './devices/pod-resources.ts';
import { kubeletConfiguration } from './kubelet-configuration.ts';
import { allowedClients, type KubeletOptions, type NodePorts } from './kubelet-options.ts';
import { createNodeParts, createPodParts, createVolumeParts } from './kubelet-parts.ts';
import { endPods } from './node/node-shutdown.ts';
import { nodeTasks } from './periodic/node-tasks.ts';
import { repeatTasks } from './periodic/periodic-task.ts';
import { createNodeRecords } from './records/node-records.ts';
import { followEvents } from './runtime/follow-events.ts';
import type { RuntimeView } from './runtime/runtime-view.ts';
import { createClientAccess } from './server/client-access.ts';
import { createKubeletHandler } from './server/kubelet-handler.ts';

/** The kubelet of one node. It runs the pods that are bound to the node. */
export interface NodeAgent {
  /** Resolves when the node is registered and its pods have workers. */
  start(): Promise<void>;
  /**
   * Ends all pods before the machine is switched off, the critical ones last, and reports that the node is not ready. Call `stop`
   * afterwards.
   */
  shutDown(grace: ShutdownGrace): Promise<void>;
  /** Leaves all containers running; the next kubelet takes them over. */
  stop(): Promise<void>;
  /** The kubelet's HTTPS API. It checks the rights of clients by their certificates or bearer tokens. */
  readonly handler: HttpHandler;
}

export function createNodeAgent(ports: NodePorts, options: KubeletOptions): NodeAgent {
  return createKubelet(ports, createInformerFactory(ports), options);
}

/** The kubelet stops `informers` when it stops. */
export function createKubelet(ports: NodePorts, informers: InformerFactory, options: KubeletOptions): NodeAgent {
  const { client, files, time, logger } = ports;
  const { nodeName, facts } = options;
  const nodeParts = createNodeParts(ports, informers, options, (): void => {
    for (const worker of pods.list()) worker.checkFence();
  });
  const volumeParts = createVolumeParts(ports, nodeParts);
  const podParts = createPodParts(ports, options, nodeParts, volumeParts);
  const records = createNodeRecords(ports, options, nodeParts, volumeParts, podParts);
  const periodicTasks = nodeTasks(ports, options, nodeParts, volumeParts, podParts, records);
  const { settings, registry, runtime, apiPods, apiServices, view, fencing, node, supply, usage } = nodeParts;
  const { storage, limits, volumeGauge, volumeUsage } = volumeParts;
  const { pods, devices, claims, nodePods, allocatedPods, cgroups, statuses, probeMetrics } = podParts;
  const tasks = new TaskGroup((name, error) => logger.log('error', `${name} failed`, { error: messageOf(error) }));
  const { signal } = tasks;

  return {
    async start() {
      if (ports.devicePlugins) {
        await Promise.all([supply.load(), devices.load()]);
        tasks.start('accept device plugins', supply.serve);
      }
      if (ports.claimDrivers) await claims.load();
      node.start();
      await Promise.all([
        apiPods.whenSynced(),
        // Containers get environment variables for Services.
        apiServices.whenSynced(),
        // Admission compares pods with the Node object.
        node.whenRegistered(),
        // The Lease tells which pods have failed over.
        fencing && node.lease.whenRenewed(),
        firstList(view, time, logger, signal),
      ]);
      await nodePods.refresh(() => true);
      if (signal.aborted) return;
      // Running pods need their storage drivers at once, but a driver that hangs must not delay the start.
      const driversSynced = storage.syncDrivers().catch(() => undefined);
      await withTimeout(time, driverWaitMs, unlessAborted(driversSynced, signal), () => undefined);
      if (signal.aborted) return;
      records.start();
      pods.start();
      tasks.start('serve the devices of pods', () =>
        servePodResources({ ...ports, supply, devices, claims, pods }, settings, signal),
      );
      // Renew again: the first renewal may have run before the pods were listed.
      if (fencing) node.lease.renew();
      tasks.start('adopt control groups', () => cgroups.adopt(allocatedPods().filter((pod) => view.has(podUid(pod)))));
      // A failure is logged when the periodic task meets it again.
      tasks.start('check volumes', async () => ports.volumeKeeper?.checkAll().catch(() => undefined));
      tasks.start('run the periodic tasks', () => repeatTasks(time, logger, periodicTasks, signal));
      tasks.start('follow the container runtime', () => followEvents({ runtime, time, logger }, pods.relist, signal));
    },
    async shutDown(grace) {
      const announced = node.announceShutdown().catch((error: unknown) => {
        logger.log('warn', 'reporting the shutdown of the node failed', { error: messageOf(error) });
      });
      await endPods({ pods, statuses, time, logger }, grace);
      await announced;
    },
    async stop() {
      await Promise.all([tasks.stop(), node.stop(), pods.stop(), supply.stop()]);
      await records.stop().catch((error: unknown) => {
        logger.log('warn', 'writing the last usage failed', { error: messageOf(error) });
      });
      storage.stop();
      informers.stop();
    },
    handler: createKubeletHandler(
      {
        routes: options.routes,
        records,
        files,
        time,
        settings,
        runtime,
        view,
        node,
        pods,
        usage,
        volumeUsage,
        volumeGauge,
        limits,
        keeper: ports.volumeKeeper,
        probeMetrics,
        registry,
        nodeName,
        facts,
        configuration: kubeletConfiguration(options),
      },
      createClientAccess({ client, time }, nodeName, allowedClients),
    ),
  };
}

const driverWaitMs = 2000;

/** Lists the container runtime. Retries until the runtime answers. */
async function firstList(view: RuntimeView, time: Time, logger: Logger, signal: CancelSignal): Promise<void> {
  const listed = Promise.withResolvers<unknown>();
  const loop = new RetryLoop(time, {
    run: () =>
      view
        .relist()
        .then(listed.resolve)
        .then(() => 'never'),
    onFailure: (error) =>
      logger.log('warn', 'the container runtime does not answer; retrying', { error: messageOf(error) }),
    retry: { initialMs: 1000, maxMs: 1000 },
  });
  loop.wake();
  await unlessAborted(listed.promise, signal);
  await loop.stop();
}
