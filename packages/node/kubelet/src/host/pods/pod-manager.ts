import { TaskGroup, unlessAborted } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { EventRecorder } from '@trireme/client';
import type { Logger } from '@trireme/ports';
import { isPodTerminal } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';
import { type IsolationPolicy, isolationProblem } from '../../node/isolation-admission.ts';
import { admissionProblem } from '../../node/node-admission.ts';
import { deviceAmounts } from '../../node/node-status.ts';
import { pressureProblem } from '../../node/pressure-admission.ts';
import type { Reason } from '../../sync/memory.ts';
import type { DeviceAssignments } from '../devices/device-assignments.ts';
import type { DeviceSupply } from '../devices/device-supply.ts';
import type { LocalNode } from '../node/local-node.ts';
import type { PressureGauge } from '../node/pressure-gauge.ts';
import type { PodIdentity, RuntimeView } from '../runtime/runtime-view.ts';
import type { SimulatedNodeHooks } from '../simulated-node-hooks.ts';
import type { NodePods } from '../static-pods/node-pods.ts';
import type { PodAllocations } from './pod-allocations.ts';
import type { PodWorker, PodWorkerOptions } from './pod-worker.ts';

/** The workers of a node: one for each pod that the API binds to the node or that the runtime still has. */
export interface PodManager {
  /** Follows the pods from now on. The API's pods must be listed, the runtime listed and the node registered. */
  start(): void;
  /** Without a uid, prefers the current pod to a deleted pod of the same name that is still terminating. */
  find(namespace: string, name: string, uid?: string): PodWorker | undefined;
  list(): readonly PodWorker[];
  /** Lists the runtime, and wakes the workers of pods that changed in it. Retries the resizes that wait. */
  relist(): Promise<void>;
  /** Ends pods that were deleted while no kubelet ran. */
  adoptOrphans(): void;
  /** Whether a pod is being admitted, or its containers may still run. */
  holdsDevices(uid: string): boolean;
  stop(): Promise<void>;
}

export interface PodManagerDeps {
  readonly view: RuntimeView;
  readonly node: LocalNode;
  readonly recorder: EventRecorder;
  readonly logger: Logger;
  readonly allocations: PodAllocations;
  readonly devices: Pick<DeviceAssignments, 'needsDevices' | 'admit' | 'release' | 'of'>;
  readonly supply: Pick<DeviceSupply, 'counts' | 'subscribe'>;
  readonly nodePods: Pick<NodePods, 'list' | 'get' | 'subscribe'>;
  readonly isolationPolicy: IsolationPolicy;
  readonly gauge: Pick<PressureGauge, 'pressure'>;
  readonly isSettled?: SimulatedNodeHooks['isSettled'];
}

export function createPodManager(
  deps: PodManagerDeps,
  createWorker: (options: PodWorkerOptions) => PodWorker,
): PodManager {
  const { nodePods, view, allocations, devices } = deps;
  const workers = new Map<string, PodWorker>();
  /** Uids of pods that wait for their devices, or for a fresh Node object before they are refused. */
  const rechecking = new Set<string>();
  const tasks = new TaskGroup((name, error) => deps.logger.log('error', `${name} failed`, { error: messageOf(error) }));
  let unsubscribe: (() => void) | undefined;

  const startWorker = (pod: Pod, gone: boolean, failure?: Reason): void => {
    const uid = podUid(pod);
    const onRemoved = (): void => {
      workers.delete(uid);
      allocations.forget(uid);
    };
    allocations.keep(pod);
    const worker = createWorker({ pod: allocations.allocated(pod), gone, failure, onRemoved });
    workers.set(uid, worker);
    if (!deps.isSettled?.(pod)) worker.wake();
  };

  /** A refusal is final, and the scheduler may know newer labels of the node. So the node is read again before. */
  const recheck = async (refused: Pod): Promise<void> => {
    const noDevices = await unlessAborted(devices.admit(refused, tasks.signal), tasks.signal);
    await unlessAborted(refreshNode(deps), tasks.signal);
    rechecking.delete(podUid(refused));
    const pod = nodePods.get(refused.metadata.name, refused.metadata.namespace);
    if (tasks.signal.aborted || !pod || podUid(pod) !== podUid(refused)) return;
    const refusal = noDevices ?? refusalOf(deps, workers, pod);
    if (refusal) devices.release(podUid(pod));
    if (refusal) deps.recorder.event(pod, 'Warning', refusal.reason, refusal.message);
    startWorker(pod, false, refusal && { ...refusal, message: `Pod was rejected: ${refusal.message}` });
  };

  const onPod = (pod: Pod): void => {
    const uid = podUid(pod);
    const worker = workers.get(uid);
    const allocated = allocations.allocated(pod);
    if (worker) worker.update(allocated, false);
    // `recheck` takes the newest version.
    else if (rechecking.has(uid)) return;
    else if (refusalOf(deps, workers, pod) || (isNew(view, pod) && devices.needsDevices(pod))) {
      rechecking.add(uid);
      tasks.start('admission of a pod', () => recheck(pod));
    } else startWorker(pod, false);
    if (allocated !== pod || allocations.pendingResize(uid)) reviewResizes(deps, workers);
  };

  const adoptOrphans = (): void => {
    for (const identity of view.pods()) if (!workers.has(identity.uid)) startWorker(orphanPod(identity), true);
  };

  return {
    start() {
      const onDeleted = (pod: Pod): void => workers.get(podUid(pod))?.update(allocations.allocated(pod), true);
      unsubscribe = nodePods.subscribe({ added: onPod, updated: onPod, deleted: onDeleted });
      adoptOrphans();
      deps.supply.subscribe(() => {
        // The status of a pod shows the health of its devices.
        for (const [uid, worker] of workers) if (devices.of(uid).length > 0) worker.wake();
      });
    },
    find(namespace, name, uid) {
      const current = uid ? undefined : nodePods.get(name, namespace);
      if (current && workers.has(podUid(current))) return workers.get(podUid(current));
      return [...workers.values()].find(
        ({ pod: { metadata }, uid: own }) =>
          metadata.namespace === namespace && metadata.name === name && (!uid || uid === own),
      );
    },
    list: () => [...workers.values()],
    async relist() {
      for (const uid of await view.relist()) workers.get(uid)?.wake();
      if (allocations.hasPending) reviewResizes(deps, workers);
    },
    adoptOrphans,
    holdsDevices(uid) {
      const worker = workers.get(uid);
      return worker ? !isPodTerminal({ status: worker.status ?? worker.pod.status }) : rechecking.has(uid);
    },
    async stop() {
      unsubscribe?.();
      await Promise.all([tasks.stop(), ...[...workers.values()].map((worker) => worker.stop())]);
    },
  };
}

type Workers = ReadonlyMap<string, PodWorker>;

/** Admitted pods are not checked again, because a restart of the kubelet must not end them. */
function wasAdmitted(view: RuntimeView, pod: Pod): boolean {
  return pod.status?.startTime !== undefined || view.has(podUid(pod));
}

function isNew(view: RuntimeView, pod: Pod): boolean {
  return !pod.metadata.deletionTimestamp && !wasAdmitted(view, pod);
}

function podsWithResources({ nodePods, view }: PodManagerDeps, workers: Workers): readonly Pod[] {
  const isActive = (pod: Pod) => workers.get(podUid(pod))?.active ?? (wasAdmitted(view, pod) && !isPodTerminal(pod));
  return nodePods.list().filter(isActive);
}

function refusalOf(deps: PodManagerDeps, workers: Workers, pod: Pod): Reason | undefined {
  const { node, view, allocations } = deps;
  const current = node.current();
  if (!current || !isNew(view, pod)) return undefined;
  if (node.isShuttingDown) return { reason: 'NodeShutdown', message: 'Pod was rejected as the node is shutting down.' };
  const others = podsWithResources(deps, workers).filter((other) => podUid(other) !== podUid(pod));
  return (
    pressureProblem(pod, deps.gauge.pressure) ??
    isolationProblem(pod, current, deps.isolationPolicy) ??
    admissionProblem(pod, others.map(allocations.allocated), withDevices(deps, current))
  );
}

/** A plugin can have registered since the last report of the node. */
function withDevices({ supply }: PodManagerDeps, node: Node): Node {
  const allocatable = { ...node.status?.allocatable, ...deviceAmounts(supply.counts(), 'healthy') };
  return { ...node, status: { ...node.status, allocatable } };
}

function reviewResizes(deps: PodManagerDeps, workers: Workers): void {
  const current = deps.node.current();
  if (!current) return;
  for (const pod of deps.allocations.review(podsWithResources(deps, workers), current)) {
    const worker = workers.get(podUid(pod));
    worker?.update(deps.allocations.allocated(pod), false);
    worker?.wake();
  }
}

function refreshNode({ node, logger }: PodManagerDeps): Promise<void> {
  return node.refresh().catch((error: unknown) => {
    logger.log('warn', 'reading the node failed; admission uses its last known state', { error: messageOf(error) });
  });
}

/** A minimal pod object from the labels in the runtime, which is enough to end the pod. */
function orphanPod({ uid, name, namespace, labels, containerNames }: PodIdentity): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, uid, labels },
    spec: { containers: containerNames.map((container) => ({ name: container })), terminationGracePeriodSeconds: 1 },
  };
}
