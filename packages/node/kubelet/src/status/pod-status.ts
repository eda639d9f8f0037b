import { formatResources, timeText } from '@trireme/api-machinery';
import { isPodTerminal, podRequests, storedQosClass } from '@trireme/rules/pods';
import type { PodStatus } from '@trireme/schema/types/core/v1';
import type { Failure, Reason } from '../sync/memory.ts';
import { latestContainer, podIpsOf } from '../sync/observed.ts';
import { actualPodResources, needsResize } from '../sync/resize.ts';
import { currentRound, isRestartingAll } from '../sync/restart-all.ts';
import { containerStatuses, type StatusInput } from './container-statuses.ts';
import { podConditions } from './pod-conditions.ts';
import { type PodPhase, phaseOf } from './pod-phase.ts';

export interface PodStatusInput extends StatusInput {
  readonly nowMs: number;
  readonly hostIps: readonly string[];
  readonly pendingResize?: Reason | undefined;
}

/** Computes the complete status of a pod. */
export function podStatus(input: PodStatusInput): PodStatus {
  const { pod, memory, nowMs } = input;
  const previous = memory.status ?? pod.status;
  const startTime = previous?.startTime ?? pod.status?.startTime ?? timeText(nowMs);
  const hasRun = previous?.containerStatuses?.some(({ containerID }) => containerID) ?? false;
  const rejected = memory.failure && input.observed.containers.length === 0 && !hasRun;
  const initStatuses = rejected ? [] : containerStatuses(input, ['init', 'sidecar']);
  const statuses = rejected ? [] : containerStatuses(input, ['app']);
  const ephemeral = rejected ? [] : containerStatuses(input, ['ephemeral']);
  // Controllers replace a failed pod, so it must not fail while its containers still run.
  const failure = input.ended ? memory.failure : undefined;
  const byContainers = unlessInterrupted(input, phaseOf(pod, initStatuses, statuses, input.ended));
  const phase = settledPhase(input, failure ? 'Failed' : byContainers);
  const sandbox = input.observed.sandboxes[0];
  const conditions = podConditions({
    pod,
    phase,
    sandboxReady: sandbox?.ready ?? false,
    statuses,
    initStatuses,
    previous: previous?.conditions ?? [],
    disruption: disruptionMessage(memory.failure),
    pendingResize: input.pendingResize,
    runningResize: needsResize(pod, input.observed, memory) ? { error: memory.resizeError?.message } : undefined,
    isRestartingAll: isRestartingAll(currentRound(pod, input.observed, memory)),
    nowMs,
  });
  const podIps = addressesOf(input);
  return {
    ...(pod.metadata.generation ? { observedGeneration: pod.metadata.generation } : {}),
    phase,
    conditions,
    ...(failure ? { reason: failure.reason, message: failure.message } : keptReason(input)),
    ...(input.hostIps[0] ? { hostIP: input.hostIps[0], hostIPs: input.hostIps.map((ip) => ({ ip })) } : {}),
    ...(podIps[0] ? { podIP: podIps[0], podIPs: podIps.map((ip) => ({ ip })) } : {}),
    startTime,
    ...(initStatuses.length > 0 ? { initContainerStatuses: initStatuses } : {}),
    ...(statuses.length > 0 ? { containerStatuses: statuses } : {}),
    ...(ephemeral.length > 0 ? { ephemeralContainerStatuses: ephemeral } : {}),
    qosClass: storedQosClass(pod),
    ...sharedResources(input),
  };
}

function disruptionMessage(failure: Failure | undefined): string | undefined {
  return failure?.maxGraceSeconds === undefined || failure.isOwnFault ? undefined : failure.message;
}

/** The requests that the node has granted and, for a pod with `spec.resources`, the resources of its control group. */
function sharedResources({ pod, memory }: PodStatusInput): Pick<PodStatus, 'allocatedResources' | 'resources'> {
  const requests = podRequests(pod);
  return {
    ...(requests.size > 0 && { allocatedResources: formatResources(requests) }),
    ...(pod.spec.resources && { resources: actualPodResources(pod, memory) ?? {} }),
  };
}

/** The exit code of an interrupted container is no result of the pod. */
function unlessInterrupted({ pod, observed, ended }: PodStatusInput, phase: PodPhase): PodPhase {
  const isInterrupted = ({ name }: { readonly name: string }) => latestContainer(observed, name)?.interrupted;
  if (phase !== 'Succeeded' && phase !== 'Failed') return phase;
  if (pod.spec.containers.some(isInterrupted)) return 'Running';
  return !ended && pod.spec.initContainers?.some(isInterrupted) ? 'Pending' : phase;
}

/** A pod never leaves a terminal phase, and a pod that has ended always has one. */
function settledPhase({ pod, memory, ended }: PodStatusInput, phase: PodPhase): PodPhase {
  for (const earlier of [memory.status?.phase, pod.status?.phase]) {
    if (earlier === 'Failed' || earlier === 'Succeeded') return earlier;
  }
  return ended && phase !== 'Succeeded' ? 'Failed' : phase;
}

/** Another client can end a pod with a reason, for example the eviction API. */
function keptReason({ pod }: PodStatusInput): { readonly reason?: string; readonly message?: string } {
  if (!isPodTerminal(pod)) return {};
  const { reason, message } = pod.status ?? {};
  return { ...(reason ? { reason } : {}), ...(message ? { message } : {}) };
}

/** The addresses of the newest sandbox. While there is none, the reported addresses stay. */
function addressesOf({ pod, observed, hostIps, memory }: PodStatusInput): readonly string[] {
  const [sandbox] = observed.sandboxes;
  if (pod.spec.hostNetwork) return sandbox || memory.status?.podIP ? hostIps : [];
  if (sandbox && sandbox.ips.length > 0) return podIpsOf(pod, observed, hostIps);
  return (memory.status ?? pod.status)?.podIPs?.map(({ ip }) => ip) ?? [];
}
