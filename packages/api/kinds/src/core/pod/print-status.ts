import { isConditionTrue } from '@trireme/api-machinery';
import { isPodReady, isPodTerminal, isSidecar, sidecarsOf } from '@trireme/rules/pods';
import type { Container, ContainerStatus, Pod } from '@trireme/schema/types/core/v1';

/** The first columns of `kubectl get pods`. */
export interface PodSummary {
  readonly ready: number;
  readonly total: number;
  readonly status: string;
  readonly restarts: number;
  /** When a container last ended before a restart (RFC 3339); undefined if there was no restart. */
  readonly lastRestart: string | undefined;
}

interface Tally {
  ready: number;
  restarts: number;
  lastRestart: string | undefined;
}

function countRestarts(tally: Tally, status: ContainerStatus): void {
  tally.restarts += status.restartCount;
  const finishedAt = status.lastState?.terminated?.finishedAt;
  if (finishedAt === undefined) return;
  if (tally.lastRestart === undefined || Date.parse(finishedAt) > Date.parse(tally.lastRestart)) {
    tally.lastRestart = finishedAt;
  }
}

/** The reason that the runtime gave for the end of a container, or its signal or exit code. */
function terminatedReason(terminated: {
  reason?: string | undefined;
  signal?: number | undefined;
  exitCode: number;
}): string {
  if (terminated.reason) return terminated.reason;
  return terminated.signal ? `Signal:${terminated.signal}` : `ExitCode:${terminated.exitCode}`;
}

/** The status that an unfinished init container gives the pod; undefined if it succeeded or is a started sidecar. */
function initProgress(status: ContainerStatus, container: Container | undefined, at: string): string | undefined {
  const { terminated, waiting } = status.state ?? {};
  if (terminated?.exitCode === 0) return undefined;
  if (container && isSidecar(container) && status.started) return undefined;
  if (terminated) return `Init:${terminatedReason(terminated)}`;
  if (waiting?.reason && waiting.reason !== 'PodInitializing') return `Init:${waiting.reason}`;
  return `Init:${at}`;
}

/** Counts the init containers. Returns the status of the first unfinished one, if any. */
function readInitContainers(pod: Pod, all: Tally, sidecars: Tally): string | undefined {
  const initContainers = pod.spec.initContainers ?? [];
  const byName = new Map(initContainers.map((container) => [container.name, container]));
  for (const [i, status] of (pod.status?.initContainerStatuses ?? []).entries()) {
    const container = byName.get(status.name);
    countRestarts(all, status);
    const sidecar = container !== undefined && isSidecar(container);
    if (sidecar) countRestarts(sidecars, status);
    const progress = initProgress(status, container, `${i}/${initContainers.length}`);
    if (progress !== undefined) return progress;
    const runsOn = sidecar && status.started && status.state?.terminated?.exitCode !== 0;
    if (runsOn && status.ready) {
      all.ready++;
      sidecars.ready++;
    }
  }
  return undefined;
}

/** Counts the main containers. The reason of an earlier container overrides those of later ones. */
function readContainers(pod: Pod, tally: Tally, phaseReason: string): string {
  let reason = phaseReason;
  let anyRunning = false;
  for (const status of [...(pod.status?.containerStatuses ?? [])].reverse()) {
    countRestarts(tally, status);
    const { waiting, terminated, running } = status.state ?? {};
    if (waiting?.reason) reason = waiting.reason;
    else if (terminated) reason = terminatedReason(terminated);
    else if (status.ready && running) {
      anyRunning = true;
      tally.ready++;
    }
  }
  if (reason !== 'Completed' || !anyRunning) return reason;
  return isPodReady(pod) ? 'Running' : 'NotReady';
}

function phaseReasonOf(pod: Pod): string {
  const gated = pod.status?.conditions?.some((c) => c.type === 'PodScheduled' && c.reason === 'SchedulingGated');
  if (gated) return 'SchedulingGated';
  return pod.status?.reason || pod.status?.phase || '';
}

function deletionReason(pod: Pod): string | undefined {
  if (pod.metadata.deletionTimestamp === undefined) return undefined;
  if (pod.status?.reason === 'NodeLost') return 'Unknown';
  return isPodTerminal(pod) ? undefined : 'Terminating';
}

/** Summarizes a pod by the same rules as upstream's printer. */
export function summarizePod(pod: Pod): PodSummary {
  const all: Tally = { ready: 0, restarts: 0, lastRestart: undefined };
  const sidecars: Tally = { ready: 0, restarts: 0, lastRestart: undefined };
  const total = pod.spec.containers.length + sidecarsOf(pod.spec).length;
  const waitsFor = readInitContainers(pod, all, sidecars);
  let tally = all;
  let status = waitsFor ?? phaseReasonOf(pod);
  if (waitsFor === undefined || isConditionTrue(pod.status?.conditions, 'Initialized')) {
    // After the initialization, restarts of init containers no longer count, except those of sidecars.
    tally = sidecars;
    status = readContainers(pod, tally, status);
  }
  status = deletionReason(pod) ?? status;
  return { ready: tally.ready, total, status, restarts: tally.restarts, lastRestart: tally.lastRestart };
}
