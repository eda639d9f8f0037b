import { getCondition, parseTime } from '@trireme/api-machinery';
import { containerStatusesOf, isPodReady } from '@trireme/rules/pods';
import type { ContainerStatus, Pod } from '@trireme/schema/types/core/v1';
import type { Finding } from '../finding.ts';
import { followGroups, type Inquiry } from '../inquiry.ts';
import type { Reading } from '../reads.ts';

/** After this time without an exit, the kubelet too treats a container as stable and resets its backoff. */
const stableMs = 600_000;

export function restartedLately({ state, lastState }: ContainerStatus, nowMs: number): boolean {
  const endedMs = parseTime(lastState?.terminated?.finishedAt);
  return state?.running !== undefined && endedMs !== undefined && nowMs - endedMs < stableMs;
}

/** The findings about those of the pods that have a problem: one for each distinct status. */
export function followPods(pods: readonly Pod[], inquiry: Inquiry): Reading<readonly Finding[]> {
  const isFine = (pod: Pod): boolean =>
    !pod.metadata.deletionTimestamp &&
    (pod.status?.phase === 'Succeeded' ||
      (isPodReady(pod) && !containerStatusesOf(pod).some((status) => restartedLately(status, inquiry.nowMs))));
  return followGroups(
    inquiry,
    pods.filter((pod) => !isFine(pod)),
    statusKey,
  );
}

/** Equal for pods that differ only in the step of their retry loop. */
function statusKey(pod: Pod): string {
  const { metadata, status } = pod;
  const containers = containerStatusesOf(pod).map(({ state, lastState, ready }) => {
    const ended = state?.terminated ?? lastState?.terminated;
    return ended
      ? [ended.reason, ended.exitCode]
      : [ready, state?.waiting?.reason?.replace('ErrImagePull', 'ImagePullBackOff')];
  });
  const unscheduled = getCondition(status?.conditions, 'PodScheduled')?.reason;
  return JSON.stringify([!metadata.deletionTimestamp, status?.phase, status?.reason, unscheduled, containers]);
}

export const exceededOwnLimit = ({ status }: Pod): boolean =>
  status?.reason === 'Evicted' && /exceed(s|ed) [\w ]{0,40}limit/.test(status.message ?? '');

export const endedLately = ({ status }: Pod, nowMs: number): boolean =>
  nowMs - (parseTime(getCondition(status?.conditions, 'Ready')?.lastTransitionTime) ?? 0) < stableMs;
