import { getCondition, isStatus, parseTime, semanticEqual, withAnnotations, withLabels } from '@trireme/api-machinery';
import { RetryLoop } from '@trireme/async';
import { createDeferred, messageOf } from '@trireme/base';
import type { ApiClient, EventRecorder } from '@trireme/client';
import type { ContainerRuntime, Logger, Time } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';
import type { Node, NodeCondition, NodeStatus } from '@trireme/schema/types/core/v1';
import { modelledStatus } from '../../node/modelled-status.ts';
import { conditionEvent, nodeReference } from '../../node/node-events.ts';
import { comparableNodeStatus, type NodeSettings, newNode, nodeLabels, nodeStatus } from '../../node/node-status.ts';
import { callApi } from '../call-api.ts';
import type { DeviceSupply } from '../devices/device-supply.ts';
import { runtimeFeatures } from '../runtime/runtime-features.ts';
import type { PressureGauge } from './pressure-gauge.ts';

/** Registers the node, corrects its labels, and reports its status after changes and every few minutes. */
export interface NodeRegistrar {
  /** As last written or read; undefined until the node is registered. */
  readonly node: Node | undefined;
  /** Reads the Node object now, and not with the next report. */
  refresh(): Promise<void>;
  /** Resolves when the node is registered, or when the registrar stops. */
  whenRegistered(): Promise<void>;
  /** Reports from now on that the node shuts down, the first time at once. */
  announceShutdown(): Promise<void>;
  start(): void;
  stop(): Promise<void>;
}

const checkMs = 10_000;
const retry = { initialMs: 1000, maxMs: 7000 };

export interface NodeRegistrarDeps {
  readonly client: ApiClient;
  readonly runtime: ContainerRuntime;
  readonly time: Time;
  readonly logger: Logger;
  readonly recorder: EventRecorder;
  readonly supply: Pick<DeviceSupply, 'counts' | 'subscribe'>;
}

export function createNodeRegistrar(
  deps: NodeRegistrarDeps,
  settings: NodeSettings,
  reportMs: number,
  gauge: PressureGauge,
): NodeRegistrar {
  const { client, time, logger, recorder } = deps;
  const resource = client.resource(nodes);
  const { promise: registered, resolve: onRegistered } = createDeferred<void>();
  let node: Node | undefined;
  let reported: Node | undefined;
  let isShuttingDown = false;

  const observe = async (): Promise<NodeStatus> => {
    const seen = { ...(await observeRuntime(deps)), nowMs: time.now(), devices: deps.supply.counts() };
    await gauge.measure();
    const status = nodeStatus(settings, { ...seen, pressure: gauge.pressure, isShuttingDown, previous: node?.status });
    return settings.model ? modelledStatus(status, settings.model) : status;
  };

  const read = async (): Promise<Node> => {
    try {
      return await callApi(time, 'read the node', (signal) => resource.get({ name: settings.nodeName }, { signal }));
    } catch (error) {
      if (!isStatus(error, 'NotFound')) throw error;
      logger.log('info', 'registering the node', { node: settings.nodeName });
      const fresh = newNode(settings, await observe());
      return callApi(time, 'register the node', (signal) => resource.create(fresh, { signal }));
    }
  };

  const report = async (): Promise<void> => {
    const current = await withOwnMetadata(deps, settings, await read());
    node = current;
    const status = await observe();
    // The API server leaves out empty lists.
    const same = semanticEqual(ownPart(current.status), ownPart(merged(current, status).status));
    if (!same || time.now() - lastHeartbeatMs(current) >= reportMs || !reported) {
      node = await callApi(time, 'report the node', (signal) =>
        resource.update(merged(current, status), { subresource: 'status', signal }),
      );
      recordConditions(recorder, reported, node);
      reported = node;
    }
    onRegistered();
  };

  const loop = new RetryLoop(time, {
    run: () => report().then(() => ({ afterMs: checkMs })),
    onFailure: (error) =>
      logger.log('warn', 'reporting the node failed and will be retried', { error: messageOf(error) }),
    retry,
  });

  return {
    get node() {
      return node;
    },
    async refresh() {
      node = await read();
    },
    whenRegistered: () => registered,
    async announceShutdown() {
      isShuttingDown = true;
      // The loop or a controller can write the node in between, and the kubelet may end before the loop's next run.
      for (let attempt = 1; ; attempt++) {
        try {
          return await report();
        } catch (error) {
          if (!isStatus(error, 'Conflict') || attempt === 5) throw error;
        }
      }
    },
    start() {
      deps.supply.subscribe(() => loop.wake());
      loop.wake();
    },
    stop() {
      onRegistered();
      return loop.stop();
    },
  };
}

async function observeRuntime({ runtime, logger }: NodeRegistrarDeps) {
  const down = (error: unknown): undefined => {
    logger.log('warn', 'the container runtime does not answer', { error: messageOf(error) });
    return undefined;
  };
  const [runtimeVersion, runtimeConditions, features, images] = await Promise.all([
    runtime.version().catch(down),
    runtime.status().catch(() => []),
    runtimeFeatures(runtime).catch(() => undefined),
    runtime.listImages().catch(() => []),
  ]);
  return { runtimeVersion, runtimeConditions, runtimeFeatures: features, images };
}

async function withOwnMetadata(
  { client, time }: NodeRegistrarDeps,
  settings: NodeSettings,
  current: Node,
): Promise<Node> {
  const [labels, { annotations = {} }] = [nodeLabels(settings), settings];
  const corrected = withAnnotations(withLabels(current, labels), annotations);
  if (corrected === current) return current;
  const body = { metadata: { labels, annotations } };
  return callApi(time, 'label the node', (signal) =>
    client.resource(nodes).patch({ name: settings.nodeName }, { type: 'merge', body }, { signal }),
  );
}

/** Records an event for each condition whose status has changed. */
function recordConditions(
  recorder: EventRecorder,
  before: Node | undefined,
  { metadata: { name }, status }: Node,
): void {
  const isNew = ({ type, status }: NodeCondition) => getCondition(before?.status?.conditions, type)?.status !== status;
  for (const reason of (status?.conditions ?? []).filter(isNew).flatMap(conditionEvent)) {
    recorder.event(nodeReference(name), 'Normal', reason, `Node ${name} status is now: ${reason}`);
  }
}

function ownPart(status: NodeStatus | undefined): NodeStatus {
  return comparableNodeStatus(status ?? {});
}

function lastHeartbeatMs({ status }: Node): number {
  return parseTime(getCondition(status?.conditions, 'Ready')?.lastHeartbeatTime) ?? 0;
}

/** Keeps conditions of other clients, such as NetworkUnavailable. */
function merged(current: Node, status: NodeStatus): Node {
  const own = new Set((status.conditions ?? []).map(({ type }) => type));
  const others = (current.status?.conditions ?? []).filter(({ type }) => !own.has(type));
  return {
    ...current,
    status: { ...current.status, ...status, conditions: [...others, ...(status.conditions ?? [])] },
  };
}
