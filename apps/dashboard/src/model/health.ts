import { getOwn } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { DaemonSet, Deployment } from '@trireme/schema/types/apps/v1';
import type { CronJob, Job } from '@trireme/schema/types/batch/v1';
import type { ContainerStatus, Event, Node, Pod } from '@trireme/schema/types/core/v1';

/** 'idle': at rest on purpose, such as a finished pod. 'unknown': the evidence is missing or old. */
export type Level = 'failing' | 'waiting' | 'unknown' | 'ok' | 'idle';

/** What an object's own status says. `why` looks further. */
export interface Health {
  readonly level: Level;
  readonly word: string;
}

export const severity: Readonly<Record<Level, number>> = { failing: 0, waiting: 1, unknown: 1, ok: 2, idle: 2 };
export const isTrouble = (health: Health | undefined): boolean => severity[health?.level ?? 'ok'] < 2;

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

const health = (level: Level, word: string): Health => ({ level, word });

/** Custom resources can have any value in their status. */
export function conditionsOf(object: ApiObject): readonly Condition[] {
  const conditions = (object as { status?: { conditions?: unknown } }).status?.conditions;
  return Array.isArray(conditions) ? conditions.filter((each) => typeof each?.type === 'string') : [];
}

const conditionOf = (object: ApiObject, type: string): Condition | undefined =>
  conditionsOf(object).find((each) => each.type === type);
const holds = (object: ApiObject, type: string): boolean => conditionOf(object, type)?.status === 'True';

export function containerHealth({ state, ready }: ContainerStatus): Health {
  if (state?.terminated) {
    const { exitCode, reason } = state.terminated;
    return exitCode ? health('failing', reason ?? 'Error') : health('idle', 'Completed');
  }
  if (state?.running) return ready ? health('ok', 'Running') : health('waiting', 'Not ready');
  const reason = state?.waiting?.reason ?? 'Waiting';
  return health(/Err|BackOff|Invalid/.test(reason) ? 'failing' : 'waiting', reason);
}

/** When a node falls silent, the control plane clears only the condition Ready of its pods. The rest is the node's last report. */
export const isUnreported = (pod: Pod): boolean =>
  pod.status?.phase === 'Unknown' ||
  (holds(pod, 'ContainersReady') && !holds(pod, 'Ready') && !pod.spec?.readinessGates?.length);

export const unknownHealth = health('unknown', 'Unknown');

function podHealth(pod: Pod): Health {
  const { phase, reason, initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  if (phase === 'Succeeded') return health('idle', 'Completed');
  const containers = [...initContainerStatuses, ...containerStatuses].map(containerHealth);
  const failing = containers.find(({ level }) => level === 'failing');
  if (phase === 'Failed') return health('failing', reason ?? failing?.word ?? 'Failed');
  if (isUnreported(pod)) return unknownHealth;
  if (failing) return failing;
  if (conditionOf(pod, 'PodScheduled')?.reason === 'Unschedulable') return health('failing', 'Unschedulable');
  if (holds(pod, 'Ready')) return health('ok', 'Running');
  return health('waiting', phase === 'Running' ? 'Not ready' : (containers.find(isTrouble)?.word ?? 'Pending'));
}

function replicasHealth(object: ApiObject, wanted: number, ready = 0, updated = wanted): Health {
  if (holds(object, 'ReplicaFailure')) return health('failing', 'Pods refused');
  if (conditionOf(object, 'Progressing')?.reason === 'ProgressDeadlineExceeded') return health('failing', 'Stalled');
  if (wanted === 0) return health('idle', 'Scaled to 0');
  if (updated < wanted) return health('waiting', (object as Deployment).spec?.paused ? 'Paused' : 'Rolling out');
  return ready < wanted ? health('waiting', ready === 0 ? 'Unavailable' : 'Degraded') : health('ok', 'Ready');
}

function deploymentHealth(object: Deployment): Health {
  const { replicas = 0, readyReplicas, updatedReplicas = 0 } = object.status ?? {};
  const wanted = object.spec?.replicas ?? 1;
  const hasOldPods = replicas > updatedReplicas;
  return replicasHealth(object, wanted, readyReplicas, hasOldPods ? 0 : wanted);
}

function nodeHealth(node: Node): Health {
  if (conditionOf(node, 'Ready')?.status === 'Unknown') return health('failing', 'No answer');
  if (!holds(node, 'Ready')) return health('failing', 'Not ready');
  const pressure = conditionsOf(node).find(({ type, status }) => type.endsWith('Pressure') && status === 'True');
  if (pressure) return health('waiting', pressure.type);
  return node.spec?.unschedulable ? health('waiting', 'Cordoned') : health('ok', 'Ready');
}

function jobHealth(job: Job): Health {
  if (holds(job, 'Failed')) return health('failing', 'Failed');
  if (holds(job, 'Complete')) return health('idle', 'Complete');
  return job.spec?.suspend ? health('idle', 'Suspended') : health('ok', 'Running');
}

function phaseHealth(object: ApiObject): Health | undefined {
  const phase = (object as Pod).status?.phase as string | undefined;
  const levels: Readonly<Record<string, Level>> = { Pending: 'waiting', Lost: 'failing', Failed: 'failing' };
  return phase ? health(getOwn(levels, phase) ?? 'ok', phase) : undefined;
}

const readyHealth = (object: Deployment): Health =>
  replicasHealth(object, object.spec?.replicas ?? 1, object.status?.readyReplicas);

const byType: Readonly<Record<string, (object: never) => Health | undefined>> = {
  'v1 Pod': podHealth,
  'v1 Node': nodeHealth,
  'v1 Namespace': phaseHealth,
  'v1 PersistentVolume': phaseHealth,
  'v1 PersistentVolumeClaim': phaseHealth,
  'v1 Event': ({ type, reason = '' }: Event) => health(type === 'Warning' ? 'waiting' : 'idle', reason),
  'apps/v1 Deployment': deploymentHealth,
  'apps/v1 StatefulSet': readyHealth,
  'apps/v1 ReplicaSet': readyHealth,
  'apps/v1 DaemonSet': (set: DaemonSet) =>
    set.status?.desiredNumberScheduled
      ? replicasHealth(set, set.status.desiredNumberScheduled, set.status.numberReady)
      : health('idle', 'No nodes'),
  'batch/v1 Job': jobHealth,
  'batch/v1 CronJob': ({ spec }: CronJob) => (spec?.suspend ? health('idle', 'Suspended') : health('ok', 'Scheduled')),
};

/** Undefined for objects that have no state, such as ConfigMaps. */
export function healthOf(object: ApiObject): Health | undefined {
  if (object.metadata.deletionTimestamp) return health('waiting', 'Terminating');
  const own = byType[`${object.apiVersion} ${object.kind}`];
  if (own) return own(object as never);
  const main = conditionOf(object, 'Ready') ?? conditionOf(object, 'Available');
  if (!main) return undefined;
  if (main.status === 'True') return health('ok', main.type);
  return health(main.status === 'False' ? 'failing' : 'waiting', String(main.reason ?? 'Not ready'));
}
