import { timeText } from '@trireme/api-machinery';
import { isSidecar, mayRestartAll, sidecarsOf } from '@trireme/rules/pods';
import type { ContainerStatus, Pod, PodCondition } from '@trireme/schema/types/core/v1';
import type { Reason } from '../sync/memory.ts';
import type { PodPhase } from './pod-phase.ts';

type Verdict = Pick<PodCondition, 'type' | 'status' | 'reason' | 'message'>;

const resizeConditions = ['PodResizePending', 'PodResizeInProgress'];
const owned = [
  ...resizeConditions,
  'PodReadyToStartContainers',
  'Initialized',
  'Ready',
  'ContainersReady',
  'PodScheduled',
  'AllContainersRestarting',
];

export interface ConditionInput {
  readonly pod: Pod;
  readonly phase: PodPhase;
  readonly sandboxReady: boolean;
  readonly statuses: readonly ContainerStatus[];
  readonly initStatuses: readonly ContainerStatus[];
  /** As last reported. Unchanged conditions keep their transition times. */
  readonly previous: readonly PodCondition[];
  /** The message for users if the node ended the pod, as in an eviction or a shutdown. */
  readonly disruption?: string | undefined;
  /** Why the node cannot grant a resize yet. */
  readonly pendingResize?: Reason | undefined;
  /** Set until the pod has the resources that the node has granted. `error`: why the last attempt failed. */
  readonly runningResize?: { readonly error: string | undefined } | undefined;
  /** A restart rule has matched, and no container has started again yet. */
  readonly isRestartingAll?: boolean | undefined;
  readonly nowMs: number;
}

/** The kubelet's conditions, followed by conditions of other clients as they are. */
export function podConditions(input: ConditionInput): readonly PodCondition[] {
  const containersReady = containersReadyVerdict(input);
  const verdicts: readonly Verdict[] = [
    { type: 'PodReadyToStartContainers', status: input.sandboxReady ? 'True' : 'False' },
    initializedVerdict(input),
    readyVerdict(input, containersReady),
    containersReady,
    { type: 'PodScheduled', status: 'True' },
    ...restartVerdict(input),
    ...disruptionVerdict(input),
    ...resizeVerdicts(input),
  ];
  const own = verdicts.map((verdict): PodCondition => {
    const before = input.previous.find((condition) => condition.type === verdict.type);
    const kept = before?.status === verdict.status ? before.lastTransitionTime : undefined;
    // While a newer resize waits, the one in progress belongs to an earlier generation.
    const isEarlier = verdict.type === 'PodResizeInProgress' && input.pendingResize !== undefined;
    const generation = (isEarlier && before?.observedGeneration) || input.pod.metadata.generation;
    return {
      ...withoutEmpty(verdict),
      ...(generation ? { observedGeneration: generation } : {}),
      lastTransitionTime: kept ?? timeText(input.nowMs),
    };
  });
  const reported = new Set([...owned, ...own.map(({ type }) => type)]);
  const others = (input.pod.status?.conditions ?? []).filter((condition) => !reported.has(condition.type));
  return [...own, ...others];
}

/** Whether the kubelet owns this condition. Other clients can set DisruptionTarget with another reason. */
export function isOwnedCondition({ type, reason }: Pick<PodCondition, 'type' | 'reason'>): boolean {
  return owned.includes(type) || (type === disruption && reason === byKubelet);
}

const disruption = 'DisruptionTarget';
const byKubelet = 'TerminationByKubelet';

/** Tells controllers that the pod was disrupted, so that a Job can ignore the failure. */
function disruptionVerdict({ disruption: message }: ConditionInput): readonly Verdict[] {
  return message === undefined ? [] : [{ type: disruption, status: 'True', reason: byKubelet, message }];
}

function restartVerdict({ pod, phase, isRestartingAll }: ConditionInput): readonly Verdict[] {
  if (!mayRestartAll(pod.spec)) return [];
  const type = 'AllContainersRestarting';
  if (phase === 'Succeeded') return [{ type, status: 'False', reason: 'PodCompleted' }];
  if (phase === 'Failed') return [{ type, status: 'False', reason: 'PodFailed' }];
  if (!isRestartingAll) return [{ type, status: 'False' }];
  const message = 'container exited with restart policy rule';
  return [{ type, status: 'True', reason: 'RestartAllContainersStarted', message }];
}

/** A pod has both conditions if a second resize waits while the first is not complete. */
function resizeVerdicts({ pendingResize, runningResize }: ConditionInput): readonly Verdict[] {
  const verdicts: Verdict[] = [];
  if (pendingResize) {
    const { reason, message } = pendingResize;
    verdicts.push({ type: 'PodResizePending', status: 'True', reason, message });
  }
  if (runningResize) {
    const { error } = runningResize;
    verdicts.push({ type: 'PodResizeInProgress', status: 'True', ...(error && { reason: 'Error', message: error }) });
  }
  return verdicts;
}

function withoutEmpty({ type, status, reason, message }: Verdict): Verdict {
  return { type, status, ...(reason ? { reason } : {}), ...(message ? { message } : {}) };
}

function initializedVerdict({ pod, phase, initStatuses, statuses }: ConditionInput): Verdict {
  const type = 'Initialized';
  if (phase === 'Succeeded') return { type, status: 'True', reason: 'PodCompleted' };
  // Main containers start only after all init containers.
  const passed = statuses.some((status) => status.containerID);
  const pending = (pod.spec.initContainers ?? []).filter((container) => {
    const status = initStatuses.find((entry) => entry.name === container.name);
    return !(isSidecar(container) ? status?.started || passed : status?.ready || passed);
  });
  if (pending.length === 0) return { type, status: 'True' };
  const message = `containers with incomplete status: [${pending.map(({ name }) => name).join(' ')}]`;
  return { type, status: 'False', reason: 'ContainersNotInitialized', message };
}

function containersReadyVerdict({ pod, phase, statuses, initStatuses }: ConditionInput): Verdict {
  const type = 'ContainersReady';
  if (phase === 'Succeeded') return { type, status: 'False', reason: 'PodCompleted' };
  if (phase === 'Failed') return { type, status: 'False', reason: 'PodFailed' };
  const counted = [...sidecarsOf(pod.spec), ...pod.spec.containers];
  const all = [...initStatuses, ...statuses];
  const unready = counted.filter(({ name }) => !all.find((status) => status.name === name)?.ready);
  if (unready.length === 0) return { type, status: 'True' };
  const message = `containers with unready status: [${unready.map(({ name }) => name).join(' ')}]`;
  return { type, status: 'False', reason: 'ContainersNotReady', message };
}

function readyVerdict({ pod }: ConditionInput, containersReady: Verdict): Verdict {
  if (containersReady.status !== 'True') return { ...containersReady, type: 'Ready' };
  const problems: string[] = [];
  for (const { conditionType } of pod.spec.readinessGates ?? []) {
    const condition = pod.status?.conditions?.find((entry) => entry.type === conditionType);
    if (!condition) problems.push(`corresponding condition of pod readiness gate "${conditionType}" does not exist.`);
    else if (condition.status !== 'True')
      problems.push(`the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`);
  }
  if (problems.length === 0) return { type: 'Ready', status: 'True' };
  return { type: 'Ready', status: 'False', reason: 'ReadinessGatesNotReady', message: problems.join(', ') };
}
