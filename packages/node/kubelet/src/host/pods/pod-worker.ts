import { RetryLoop } from '@trireme/async';
import { equalJson, messageOf } from '@trireme/base';
import type { Timer } from '@trireme/ports';
import { isPodTerminal } from '@trireme/rules/pods';
import type { Pod, PodStatus } from '@trireme/schema/types/core/v1';
import { describePod, findContainer, podUid } from '../../identity.ts';
import type { Fence } from '../../node/fence.ts';
import { deadlineMs, type Ending, endingOf } from '../../sync/ending.ts';
import { emptyMemory, type Failure, withoutWaiting, withVerdicts } from '../../sync/memory.ts';
import { emptyObservation, podIpsOf } from '../../sync/observed.ts';
import { reportedVerdicts } from '../../sync/probe-state.ts';
import { reportedSizes } from '../../sync/resize.ts';
import { curedPulls } from '../actions/pull-secrets.ts';
import type { KubeletMetrics } from '../kubelet-metrics.ts';
import { downwardFacts } from '../node/local-node.ts';
import { createProbeRunner, type ProbeDeps, type ProbeRunner } from '../probes/probe-runner.ts';
import { type PodState, reportStatus, type SyncDeps, syncInput, syncOnce } from './pod-sync.ts';

type NodeFailure = Failure & { readonly maxGraceSeconds: number };

/** Drives one pod to the state that its spec asks for, one sync at a time. */
export interface PodWorker {
  readonly uid: string;
  readonly pod: Pod;
  /** As last computed; the API can still have an older status. */
  readonly status: PodStatus | undefined;
  /** Whether the pod holds resources of the node: it has neither ended nor been refused. */
  readonly active: boolean;
  /** Takes the newest version of the API object. `gone`: the object no longer exists. */
  update(pod: Pod, gone: boolean): void;
  /** Starts a sync, because the runtime may have changed. */
  wake(): void;
  /** Starts a sync if the fence of the pod has changed. */
  checkFence(): void;
  refreshVolumes(): Promise<void>;
  /** Ends the back-off of failed pulls that can succeed now. */
  retryCuredPulls(): Promise<void>;
  /**
   * Ends the pod for the sake of the node. A pod that is ending already keeps its status, and only gets a shorter grace period.
   * Returns false if nothing changes.
   */
  fail(failure: NodeFailure): boolean;
  /** Whether nothing of the pod runs, and nothing will be started again. */
  readonly hasEnded: boolean;
  /** Stops the worker and leaves the containers running. Resolves when the current sync has ended. */
  stop(): Promise<void>;
}

export interface PodWorkerDeps extends SyncDeps, ProbeDeps {
  readonly metrics: Pick<KubeletMetrics, 'podStartSeconds' | 'podSyncSeconds' | 'terminatedContainers'>;
}

export interface PodWorkerOptions {
  readonly pod: Pod;
  readonly gone: boolean;
  /** Set if this node refuses the pod. */
  readonly failure: Failure | undefined;
  /** Called when nothing of the pod is left on the node. */
  readonly onRemoved: () => void;
}

const retry = { initialMs: 1000, maxMs: 10_000 };

export function createPodWorker(deps: PodWorkerDeps, options: PodWorkerOptions): PodWorker {
  const { pod, gone, failure, onRemoved } = options;
  const memory = { ...emptyMemory, failure, verdicts: reportedVerdicts(pod.status), ...reportedSizes(pod) };
  const state: PodState = { pod, gone, observed: emptyObservation(pod), memory, stopping: new Set() };
  const measureStart = startTimer(deps, pod);

  const probes = probeRunner(deps, state, () => syncs.wake());
  const syncs: RetryLoop = new RetryLoop(deps.time, {
    async run(signal) {
      const startedMs = deps.time.monotonic();
      const next = await syncOnce(deps, state, { probes, deadline }, signal);
      deps.metrics.podSyncSeconds.observe((deps.time.monotonic() - startedMs) / 1000);
      measureStart(state.memory.status);
      if (next === 'never') {
        probes.stop();
        deadline.stop();
        onRemoved();
      }
      return next;
    },
    onFailure(error) {
      const details = { pod: describePod(state.pod), error: messageOf(error) };
      deps.logger.log('warn', 'sync of a pod failed and will be retried', details);
    },
    retry,
  });
  const ending = () => endingIn(deps, state);
  const deadline = deadlineWatch(deps, state, () => void (ending() || interrupt(syncs)));
  const checkFence = fenceCheck(deps, state, syncs);
  checkFence();

  return {
    get uid() {
      return podUid(state.pod);
    },
    get pod() {
      return state.pod;
    },
    get status() {
      return state.memory.status;
    },
    get active() {
      return !state.memory.failure && !isPodTerminal({ status: state.memory.status ?? state.pod.status });
    },
    update(next, isGone) {
      const before = { ...state };
      state.pod = next;
      state.gone = isGone;
      checkFence();
      deadline.watch();
      followUpdate(deps, before, state, syncs);
    },
    wake: () => syncs.wake(),
    checkFence,
    async refreshVolumes() {
      if (!state.memory.volumesMounted || ending()) return;
      const podIps = podIpsOf(state.pod, state.observed, deps.node.hostIps);
      await deps.volumes.refresh(state.pod, downwardFacts(deps.node, podIps));
    },
    async retryCuredPulls() {
      const cured = ending() ? [] : await curedPulls(deps, state.pod, state.memory);
      state.memory = cured.reduce(withoutWaiting, state.memory);
      if (cured.length > 0) syncs.wake();
    },
    get hasEnded() {
      return state.memory.tornDown;
    },
    fail: (reason) => failPod(deps, state, syncs, reason),
    async stop() {
      probes.stop();
      deadline.stop();
      await syncs.stop();
    },
  };
}

function probeRunner(deps: PodWorkerDeps, state: PodState, wake: () => void): ProbeRunner {
  return createProbeRunner(deps, {
    verdictsOf: (containerId) => state.memory.verdicts[containerId],
    onVerdict(containerId, kind, verdict) {
      state.memory = withVerdicts(state.memory, containerId, { [kind]: verdict });
      // A long action can delay the next sync, and clients wait for readiness.
      if (!state.gone && state.memory.status) reportStatus(deps, state);
      wake();
    },
  });
}

function endingIn(deps: PodWorkerDeps, state: PodState): Ending | undefined {
  return endingOf(syncInput(deps, state), state.memory);
}

function followUpdate(deps: PodWorkerDeps, before: PodState, state: PodState, syncs: RetryLoop): void {
  const { pod, gone, memory, starting } = state;
  const beginsToEnd = endingIn(deps, state) !== undefined && !endingIn(deps, before);
  if (beginsToEnd || endsSooner(before.pod, before.gone, pod, gone) || changesImage(before.pod, pod, starting)) {
    interrupt(syncs);
  }
  const isSame = before.gone === gone && memory.status !== undefined && differsInStatusOnly(before.pod, pod);
  // Most updates are the echo of our own status. The report corrects the status if another client changed it.
  if (isSame && isPodTerminal(pod) === isPodTerminal(memory)) reportStatus(deps, state);
  else syncs.wake();
}

function failPod(deps: PodWorkerDeps, state: PodState, syncs: RetryLoop, failure: NodeFailure): boolean {
  const { maxGraceSeconds } = failure;
  const ending = endingIn(deps, state);
  if (ending && ending.gracePeriodSeconds <= Math.max(1, maxGraceSeconds)) return false;
  state.memory = { ...state.memory, ...(ending ? { maxGraceSeconds } : { failure }) };
  interrupt(syncs);
  return true;
}

/** Cancels the action in progress, and plans again: a mount, an image pull, a hook or a long grace period. */
function interrupt(syncs: RetryLoop): void {
  syncs.cancel();
  syncs.wake();
}

/** A plan asks for a sync at the pod's activeDeadlineSeconds, but that sync would wait for an action that hangs. */
function deadlineWatch({ time }: PodWorkerDeps, state: PodState, onDue: () => void) {
  let timer: Timer | undefined;
  let isStopped = false;
  const watch = (): void => {
    timer?.cancel();
    const dueMs = deadlineMs(state.pod, state.memory);
    if (dueMs === undefined || isStopped) return;
    // A timer can fire early by the wall clock, and cannot wait for months.
    timer = time.after(Math.max(0, dueMs - time.now()), () => (time.now() < dueMs ? watch() : onDue()));
  };
  return {
    watch,
    stop(): void {
      isStopped = true;
      timer?.cancel();
    },
  };
}

/** Whether the container that is being started has another image now, so that its pull is of no use. */
function changesImage(old: Pod, next: Pod, starting: string | undefined): boolean {
  if (starting === undefined) return false;
  return findContainer(old, starting)?.container.image !== findContainer(next, starting)?.container.image;
}

function fenceCheck({ fencing, node }: PodWorkerDeps, state: PodState, syncs: RetryLoop): () => void {
  let known: Fence | undefined;
  return () => {
    const fence = fencing?.fenceOf(state.pod);
    if (fence === known) return;
    known = fence;
    if (fence === 'unlisted') node.lease.renew();
    // Cancels an image pull, a hook or a long grace period.
    else if (fence) syncs.cancel();
    syncs.wake();
  };
}

/** Measures from now until the pod runs. A pod that ran before this kubelet started is not measured. */
function startTimer({ time, metrics }: PodWorkerDeps, pod: Pod): (status: PodStatus | undefined) => void {
  const seenAtMs = time.monotonic();
  let isStarted = (pod.status?.phase ?? 'Pending') !== 'Pending';
  return (status) => {
    if (isStarted || status?.phase !== 'Running') return;
    isStarted = true;
    metrics.podStartSeconds.observe((time.monotonic() - seenAtMs) / 1000);
  };
}

function differsInStatusOnly(old: Pod, next: Pod): boolean {
  const comparable = ({ spec, metadata }: Pod) => ({
    spec,
    metadata: { ...metadata, resourceVersion: undefined, managedFields: undefined },
  });
  return equalJson(comparable(old), comparable(next));
}

function endsSooner(old: Pod, wasGone: boolean, next: Pod, isGone: boolean): boolean {
  if (isGone !== wasGone) return true;
  if (next.metadata.deletionTimestamp && !old.metadata.deletionTimestamp) return true;
  const [before, after] = [old.metadata.deletionGracePeriodSeconds, next.metadata.deletionGracePeriodSeconds];
  return before !== undefined && after !== undefined && after < before;
}
