import type { NextRun } from '@trireme/async';
import type { CancelSignal } from '@trireme/ports';
import { isPodTerminal } from '@trireme/rules/pods';
import type { Pod, PodStatus } from '@trireme/schema/types/core/v1';
import { findContainer, podUid } from '../../identity.ts';
import type { PodMemory } from '../../sync/memory.ts';
import { emptyObservation, exitReason, type ObservedPod, podIpsOf } from '../../sync/observed.ts';
import type { PodAction } from '../../sync/pod-action.ts';
import type { SyncInput } from '../../sync/sync-input.ts';
import { type SyncPlan, statusOnly, syncPod } from '../../sync/sync-pod.ts';
import { type ActionDeps, performAction } from '../actions/perform-action.ts';
import type { KubeletMetrics } from '../kubelet-metrics.ts';
import type { PodFencing } from '../node/pod-fencing.ts';
import type { ProbeRunner } from '../probes/probe-runner.ts';
import type { RuntimeView } from '../runtime/runtime-view.ts';
import type { PodAllocations } from './pod-allocations.ts';

/** The state of a worker. */
export interface PodState {
  /** The newest version of the API object, with the resources that the node has allocated to it. */
  pod: Pod;
  /** The API object no longer exists. */
  gone: boolean;
  /** The pod in the runtime, as of the last sync. */
  observed: ObservedPod;
  /** Replaced, never changed, and always synchronously: probes and actions add to it at the same time. */
  memory: PodMemory;
  /** Containers that have begun to stop. */
  readonly stopping: Set<string>;
  /** The name of the container that the current action starts. */
  starting?: string | undefined;
}

/** The parts of a worker that follow each plan, also while its actions run. */
export interface SyncFollowers {
  readonly probes: ProbeRunner;
  readonly deadline: { watch(): void };
}

export interface SyncDeps extends ActionDeps {
  readonly view: RuntimeView;
  readonly metrics: Pick<KubeletMetrics, 'terminatedContainers'>;
  readonly fencing: Pick<PodFencing, 'fenceOf'> | undefined;
  readonly allocations: Pick<PodAllocations, 'pendingResize'>;
}

export function syncInput(deps: SyncDeps, { pod, gone, observed, memory }: PodState): SyncInput {
  const { time, view, node } = deps;
  const { runtimeName } = view;
  const pendingResize = deps.allocations.pendingResize(podUid(pod));
  const fence = deps.fencing?.fenceOf(pod);
  const deviceHealth = deps.devices.healthOf(pod);
  const { hostIps } = node;
  return { pod, gone, observed, memory, nowMs: time.now(), runtimeName, hostIps, pendingResize, fence, deviceHealth };
}

/** Observes the pod in the runtime, plans the next actions and performs them. Resolves to the time of the next sync. */
export async function syncOnce(
  deps: SyncDeps,
  state: PodState,
  { probes, deadline }: SyncFollowers,
  signal: CancelSignal,
): Promise<NextRun> {
  const before = state.observed;
  state.observed = (await deps.view.observe(podUid(state.pod))) ?? emptyObservation(state.pod);
  // Exits before the first plan belong to an earlier kubelet.
  if (state.memory.status) countExits(deps, state, before);
  const first = plan(deps, state);
  const { pod, observed } = state;
  probes.sync(pod, observed, podIpsOf(pod, observed, deps.node.hostIps)[0] ?? '', first.ending !== undefined);
  deadline.watch();
  if (!state.gone) report(deps, pod, first.status);
  await perform(deps, state, first.actions, signal);
  let last = first;
  // Mounting changes nothing in the runtime, so the observation is still valid for another plan.
  if (first.actions[0]?.type === 'mount-volumes' && !signal.aborted) {
    last = plan(deps, state);
    await perform(deps, state, last.actions, signal);
  }
  if (state.memory.removed) return 'never';
  return last.actions.some(changesRuntime) ? 'now' : { afterMs: last.requeueAfterMs };
}

const containerTypes = {
  init: 'init_container',
  sidecar: 'init_container',
  app: 'container',
  ephemeral: 'ephemeral_container',
};

function countExits({ metrics }: SyncDeps, { pod, observed }: PodState, before: ObservedPod): void {
  for (const container of observed.containers) {
    if (container.state !== 'exited') continue;
    if (before.containers.some(({ id, state }) => id === container.id && state === 'exited')) continue;
    const type = containerTypes[findContainer(pod, container.name)?.kind ?? 'app'];
    metrics.terminatedContainers.of(type, String(container.exitCode), exitReason(container)).add(1);
  }
}

function plan(deps: SyncDeps, state: PodState): SyncPlan {
  const next = syncPod(syncInput(deps, state));
  state.memory = next.memory;
  return next;
}

async function perform(
  deps: SyncDeps,
  state: PodState,
  actions: readonly PodAction[],
  signal: CancelSignal,
): Promise<void> {
  for (const action of actions) {
    if (signal.aborted) return;
    state.starting = action.type === 'start-container' ? action.name : undefined;
    const change = await performAction(deps, { ...state, signal }, action).finally(() => {
      state.starting = undefined;
    });
    state.memory = change(state.memory);
  }
}

/** After `delete-pod`, the watch event starts the next sync. */
function changesRuntime({ type }: PodAction): boolean {
  return type !== 'event' && type !== 'delete-pod';
}

/** Computes and reports the status between syncs. */
export function reportStatus(deps: SyncDeps, state: PodState): void {
  const status = statusOnly(syncInput(deps, state));
  state.memory = { ...state.memory, status };
  report(deps, state.pod, status);
}

/** The devices of a pod that has ended go to other pods. So it ends in the API only after its drivers have unprepared them. */
function report({ statuses, claims }: SyncDeps, pod: Pod, status: PodStatus): void {
  const isEarly = isPodTerminal({ status }) && !isPodTerminal(pod) && claims.holds(podUid(pod));
  statuses.set(pod, isEarly ? { ...status, phase: pod.status?.phase ?? 'Pending' } : status);
}
