import { boundedSeconds } from '@trireme/api-machinery';
import { isSidecar } from '@trireme/rules/pods';
import type { PodStatus } from '@trireme/schema/types/core/v1';
import { fenceGraceSeconds } from '../node/fence.ts';
import { podStatus } from '../status/pod-status.ts';
import { containerPlan } from './container-plan.ts';
import { deadlineFailure, deadlineMs, type Ending, endingOf } from './ending.ts';
import { endingPlan, killStages, removals } from './ending-plan.ts';
import type { Failure, PodMemory } from './memory.ts';
import { type ObservedPod, type ObservedSandbox, runningContainers } from './observed.ts';
import type { PodAction } from './pod-action.ts';
import { containerResizes, needsResize } from './resize.ts';
import { resizeEvents } from './resize-events.ts';
import { currentRound, isRestartingAll } from './restart-all.ts';
import { nextRestartCount, type Step, step, withoutOutdatedDelays } from './start-decision.ts';
import type { SyncInput } from './sync-input.ts';

const revokedFailure: Failure = {
  reason: 'Failover',
  message: 'Pod was stopped because its node did not renew its lease in time.',
  maxGraceSeconds: 0,
};

/** Starts nothing, and stops the containers if the Lease of the node has expired. */
function fencedPlan(input: SyncInput, memory: PodMemory): Step {
  const stages =
    input.fence === 'expired' ? killStages(input, 'The lease of the node has expired. Stopping container') : [];
  const gracePeriodSeconds = Math.min(
    fenceGraceSeconds,
    boundedSeconds(input.pod.spec.terminationGracePeriodSeconds ?? fenceGraceSeconds),
  );
  return step(memory, stages.length > 0 ? [{ type: 'kill-pod', stages, gracePeriodSeconds }] : []);
}

export interface SyncPlan {
  /** To be performed in order. After the last action the pod is observed and planned again. */
  readonly actions: readonly PodAction[];
  readonly memory: PodMemory;
  readonly status: PodStatus;
  /** Set if no container of the pod will be started again. */
  readonly ending: Ending | undefined;
  /** The longest delay before the next plan, if nothing else changes. */
  readonly requeueAfterMs: number | undefined;
}

/**
 * Plans the next actions for one pod and computes its status. Level-triggered: the plan follows from the current state alone,
 * and has only actions that do not depend on each other's results.
 */
export function syncPod(input: SyncInput): SyncPlan {
  const before = withFailure(withoutOutdatedDelays(input.pod, prune(input.memory, input.observed)), input);
  const ending = endingOf(input, before);
  const next = ending ? endingPlan(input, before, ending) : runningPlan(input, before);
  const ended = ending !== undefined && runningContainers(input.observed).length === 0;
  const status = podStatus({ ...input, memory: next.memory, ended });
  const memory = { ...next.memory, status, ...(ending && { isEnding: true }) };
  const dueAtMs = ending ? [] : [deadlineMs(input.pod, memory) ?? Number.POSITIVE_INFINITY, initCheckAtMs(input)];
  const wakeAtMs = Math.min(next.wakeAtMs, ...dueAtMs);
  const requeueAfterMs = Number.isFinite(wakeAtMs) ? Math.max(0, wakeAtMs - input.nowMs) : undefined;
  return { actions: next.actions, memory, status, ending, requeueAfterMs };
}

/** Computes the status without a plan, for example after a probe. */
export function statusOnly(input: SyncInput): PodStatus {
  const ending = endingOf(input, input.memory);
  return podStatus({ ...input, ended: ending !== undefined && runningContainers(input.observed).length === 0 });
}

function withFailure(memory: PodMemory, { pod, gone, nowMs, fence }: SyncInput): PodMemory {
  if (memory.failure || gone || pod.metadata.deletionTimestamp) return memory;
  const failure = fence === 'revoked' ? revokedFailure : deadlineFailure(pod, memory, nowMs);
  return failure ? { ...memory, failure } : memory;
}

/** Forgets containers that no longer exist. A pod that crashes for months has had thousands. */
function prune(memory: PodMemory, observed: ObservedPod): PodMemory {
  const ids = new Set(observed.containers.map(({ id }) => id));
  const verdicts = Object.fromEntries(Object.entries(memory.verdicts).filter(([id]) => ids.has(id)));
  const resized = Object.fromEntries(Object.entries(memory.resized).filter(([id]) => ids.has(id)));
  return { ...memory, verdicts, resized, replaced: memory.replaced.filter((id) => ids.has(id)) };
}

const minInitCheckMs = 25;
const maxInitCheckMs = 1000;

/**
 * When to look again at running init containers. Other containers wait for their end, and a relist would notice it late. The
 * delay grows with the time that an init container has run.
 */
function initCheckAtMs({ pod, observed, nowMs }: SyncInput): number {
  const names = (pod.spec.initContainers ?? []).filter((init) => !isSidecar(init)).map(({ name }) => name);
  const running = runningContainers(observed).filter(({ name }) => names.includes(name));
  if (running.length === 0) return Number.POSITIVE_INFINITY;
  const runningMs = Math.min(...running.map(({ startedAtMs }) => nowMs - startedAtMs));
  return nowMs + Math.min(maxInitCheckMs, Math.max(minInitCheckMs, runningMs));
}

function runningPlan(input: SyncInput, memory: PodMemory): Step {
  if (input.fence) return fencedPlan(input, memory);
  if (!memory.volumesMounted) return step(memory, [{ type: 'mount-volumes' }]);
  const [sandbox] = input.observed.sandboxes;
  if (!sandbox || !isUsable(input, sandbox)) return newSandboxPlan(input, memory, sandbox);
  const told = resizeEvents(input, memory);
  const resize = resizePlan(input, told.memory);
  const plan = roundPlan(input, resize.memory, sandbox);
  const actions = [...told.actions, ...resize.actions, ...plan.actions, ...removals(input.observed)];
  return step(plan.memory, actions, Math.min(resize.wakeAtMs, plan.wakeAtMs));
}

/** Without this pause, a container that exits at once would restart its pod as fast as the runtime can. */
const minRoundMs = 1000;

/** Kills the containers of earlier rounds, without hooks or grace, and then plans those of the current round. */
function roundPlan(input: SyncInput, memory: PodMemory, sandbox: ObservedSandbox): Step {
  const round = currentRound(input.pod, input.observed, memory);
  if (round.number === 0) return containerPlan(input, memory, sandbox);
  const earlier = { ...input, observed: { ...input.observed, containers: round.earlier } };
  const stages = killStages(earlier, 'All containers restart. Stopping container');
  if (stages.length > 0) return step(memory, [{ type: 'kill-pod', stages: [stages.flat()], gracePeriodSeconds: 0 }]);
  const startAtMs = Math.max(...round.earlier.map(({ createdAtMs }) => createdAtMs)) + minRoundMs;
  if (isRestartingAll(round) && input.nowMs < startAtMs) return step(memory, [], startAtMs);
  const plan = containerPlan({ ...input, observed: round.observed }, memory, sandbox);
  const actions = plan.actions.map((action) =>
    action.type === 'start-container'
      ? { ...action, round: round.number, restartCount: nextRestartCount(input, action.name) }
      : action,
  );
  return { ...plan, actions };
}

function isUsable({ pod, observed }: SyncInput, sandbox: ObservedSandbox): boolean {
  const hostNetwork = pod.spec.hostNetwork ?? false;
  if (observed.sandboxes.filter(({ ready }) => ready).length > 1) return false;
  if (!sandbox.ready || sandbox.hostNetwork !== hostNetwork) return false;
  return hostNetwork || sandbox.ips.length > 0;
}

function newSandboxPlan(input: SyncInput, memory: PodMemory, old: ObservedSandbox | undefined): Step {
  const actions: PodAction[] = [];
  const stages = killStages(input, 'Stopping container');
  if (stages.length > 0) {
    const gracePeriodSeconds = input.pod.spec.terminationGracePeriodSeconds ?? 30;
    actions.push({ type: 'kill-pod', stages, gracePeriodSeconds });
  }
  for (const { id, ready } of input.observed.sandboxes)
    if (ready) actions.push({ type: 'stop-sandbox', sandboxId: id });
  if (actions.length > 0) {
    const message = 'Pod sandbox changed, it will be killed and re-created.';
    return step(memory, [{ type: 'event', eventType: 'Normal', reason: 'SandboxChanged', message }, ...actions]);
  }
  if (input.nowMs < memory.sandboxRetryAtMs) return step(memory, [], memory.sandboxRetryAtMs);
  return step(memory, [{ type: 'create-sandbox', attempt: old ? old.attempt + 1 : 0 }]);
}

/** Plans the part of a resize that needs no restart. It comes before starts of containers, which may need a larger control group. */
function resizePlan({ pod, observed, nowMs }: SyncInput, memory: PodMemory): Step {
  const { resizeError: error } = memory;
  if (!needsResize(pod, observed, memory)) return step(error ? { ...memory, resizeError: undefined } : memory);
  const resizes = containerResizes(pod, observed, memory);
  // The group of the pod can shrink only after these containers have stopped.
  if (resizes.some(({ way }) => way === 'restart')) return step(memory);
  if (error && error.generation === pod.metadata.generation && nowMs < error.retryAtMs) {
    return step(memory, [], error.retryAtMs);
  }
  return step(memory, [{ type: 'resize-pod' }]);
}
