import { isConditionTrue } from '@trireme/api-machinery';
import type { ClusterState, Simulation } from '@trireme/cluster/node';
import {
  type appsv1,
  type corev1,
  daemonsets,
  deployments,
  nodes,
  pods,
  statefulsets,
} from '@trireme/cluster/resources';
import { isPodAvailable, isPodReady, isPodTerminal } from '@trireme/rules/pods';
import { gracePeriodsSeconds, isBroken } from '../workloads/steps.ts';
import { ordinalOf } from './controlled.ts';

type Workload = appsv1.Deployment | appsv1.DaemonSet | appsv1.StatefulSet;

/**
 * Once the workload of a seed is available, its controller deletes no available pod below replicas minus maxUnavailable, and a
 * StatefulSet deletes none below a broken one. Checking ends when the workload is scaled or deleted.
 */
export function checkAvailability({ eachChange, eachRequest, state, time }: Simulation): void {
  // A controller may learn too late of a pod or node that has failed, or of its own write without an answer. Each excuses one pod.
  let excused = 0;
  let wasAvailable = false;
  let hasEnded = false;
  eachRequest('stays-available', ({ client, verb, resource, subresource, status }) => {
    const isWrite = ['create', 'update', 'delete'].includes(verb) && !subresource && client.endsWith('/controllers');
    if (isWrite && ['pods', 'replicasets'].includes(resource) && (status === 0 || status >= 500)) excused += 1;
  });
  eachChange('stays-available', nodes, ({ object, old }) => {
    if (object.spec?.taints?.length && !old?.spec?.taints?.length) excused += 1;
  });
  const follow = ({ type, object, old }: { type: string; object: Workload; old: Workload | undefined }): void => {
    const wanted = replicasOf(object, state);
    hasEnded ||=
      type === 'deleted' || !!object.metadata.deletionTimestamp || (!!old && replicasOf(old, state) !== wanted);
    const reported = object.kind === 'DaemonSet' ? object.status?.numberAvailable : object.status?.availableReplicas;
    wasAvailable ||= (reported ?? 0) >= wanted;
  };
  eachChange('stays-available', deployments, follow);
  eachChange('stays-available', daemonsets, follow);
  eachChange('stays-available', statefulsets, follow);

  eachChange('stays-available', pods, ({ type, object: pod, old = pod }) => {
    const [workload] = [...state.list(deployments), ...state.list(daemonsets), ...state.list(statefulsets)];
    if (!workload || hasEnded) return;
    if (!isDeletedByController(pod, old)) {
      if (isServing(old) && (type === 'deleted' || !isServing(pod))) excused += 1;
      return;
    }
    const limit = maxUnavailableOf(workload);
    const above = state.list(pods).find((other) => ordinalOf(other) > ordinalOf(pod) && isBroken(other));
    if (above && limit === undefined && excused === 0)
      throw new Error(`${pod.metadata.name} is replaced while ${above.metadata.name} is broken`);
    const isAvailable = (each: corev1.Pod): boolean =>
      isServing(each) && isPodAvailable(each, workload.spec.minReadySeconds ?? 0, time.now());
    if (limit === undefined || !wasAvailable || !isAvailable(old)) return;
    const [left, needed] = [state.list(pods).filter(isAvailable).length, replicasOf(workload, state) - limit - excused];
    if (left < needed)
      throw new Error(
        `the deletion of ${pod.metadata.name} leaves ${left} available pods; its ${workload.kind} needs ${needed}`,
      );
  });
}

function isServing(pod: corev1.Pod): boolean {
  return isPodReady(pod) && !pod.metadata.deletionTimestamp;
}

function isDeletedByController(pod: corev1.Pod, old: corev1.Pod): boolean {
  if (old.metadata.deletionTimestamp || isPodTerminal(pod)) return false;
  const isEvicted = isConditionTrue(pod.status?.conditions, 'DisruptionTarget');
  return pod.metadata.deletionGracePeriodSeconds === gracePeriodsSeconds.template && !isEvicted;
}

function replicasOf(workload: Workload, state: ClusterState): number {
  return workload.kind === 'DaemonSet' ? state.list(nodes).length : (workload.spec.replicas ?? 0);
}

/** Undefined for a recreation, and for a parallel StatefulSet without a limit, which waits only for higher ordinals. */
function maxUnavailableOf(workload: Workload): number | undefined {
  const strategy = workload.kind === 'Deployment' ? workload.spec.strategy : workload.spec.updateStrategy;
  const limit = strategy?.rollingUpdate?.maxUnavailable;
  if (workload.kind === 'StatefulSet' && workload.spec.podManagementPolicy !== 'Parallel') return 1;
  return typeof limit === 'number' ? limit : undefined;
}
