import { boundedSeconds, parseTime } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type PodContainer, podContainers } from '../identity.ts';
import type { PodMemory, Reason } from './memory.ts';
import { containerIn, latestContainer, type ObservedPod, runningContainers } from './observed.ts';
import { currentRound } from './restart-all.ts';
import { wantsStart } from './restart-policy.ts';
import type { SyncInput } from './sync-input.ts';

/** Why no container of a pod will be started again. `gone`: its API object no longer exists. */
export interface Ending {
  readonly kind: 'deleted' | 'gone' | 'failed' | 'finished';
  readonly gracePeriodSeconds: number;
}

export function endingOf(input: SyncInput, memory: PodMemory): Ending | undefined {
  const { pod, observed } = input;
  const asked = Math.min(
    boundedSeconds(pod.metadata.deletionGracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds ?? 30),
    memory.failure?.maxGraceSeconds ?? Number.POSITIVE_INFINITY,
    memory.maxGraceSeconds ?? Number.POSITIVE_INFINITY,
  );
  // Containers get a second even if the pod is deleted without grace.
  const gracePeriodSeconds = Math.max(1, asked);
  if (input.gone) return { kind: 'gone', gracePeriodSeconds };
  if (pod.metadata.deletionTimestamp) return { kind: 'deleted', gracePeriodSeconds };
  if (memory.failure) return { kind: 'failed', gracePeriodSeconds };
  const isOver = isPodTerminal(pod) || isFinished(pod, currentRound(pod, observed, memory).observed, memory);
  return isOver ? { kind: 'finished', gracePeriodSeconds } : undefined;
}

/** The reason to fail a pod that has exceeded its activeDeadlineSeconds. */
export function deadlineFailure(pod: Pod, memory: PodMemory, nowMs: number): Reason | undefined {
  const dueMs = deadlineMs(pod, memory);
  if (dueMs === undefined || nowMs < dueMs) return undefined;
  return { reason: 'DeadlineExceeded', message: 'Pod was active on the node longer than the specified deadline' };
}

export function deadlineMs(pod: Pod, memory: PodMemory): number | undefined {
  const startedMs = parseTime(memory.status?.startTime ?? pod.status?.startTime);
  const seconds = pod.spec.activeDeadlineSeconds;
  return seconds === undefined || startedMs === undefined ? undefined : startedMs + seconds * 1000;
}

/** Whether the containers have ended and their restart policies start none again. */
function isFinished(pod: Pod, observed: ObservedPod, memory: PodMemory): boolean {
  const entries = podContainers(pod);
  if (observed.containers.length === 0) return false;
  const done = (entry: PodContainer): boolean => {
    const latest = latestContainer(observed, entry.container.name);
    if (latest?.state !== 'exited' || memory.replaced.includes(latest.id)) return false;
    return !wantsStart(pod, entry.container, entry.kind, latest);
  };
  if (entries.filter(({ kind }) => kind === 'app').every(done)) return true;
  const [sandbox] = observed.sandboxes;
  const initFailed = entries.some((entry) => {
    const own = entry.kind === 'init' ? containerIn(observed, sandbox?.id, entry.container.name) : undefined;
    return own?.exitCode !== 0 && own?.state === 'exited' && done(entry);
  });
  if (initFailed) return true;
  if (sandbox?.interrupted) return false;
  // A pod with restartPolicy Never gets only one sandbox.
  return pod.spec.restartPolicy === 'Never' && !sandbox?.ready && runningContainers(observed).length === 0;
}
