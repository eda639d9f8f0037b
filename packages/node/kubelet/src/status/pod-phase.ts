import { isSidecar } from '@trireme/rules/pods';
import type { ContainerStatus, Pod } from '@trireme/schema/types/core/v1';
import { restartsAfter } from '../sync/restart-policy.ts';

export type PodPhase = 'Pending' | 'Running' | 'Succeeded' | 'Failed';

/** Numbers of containers by state. */
interface Tally {
  running: number;
  waiting: number;
  stopped: number;
  succeeded: number;
  unknown: number;
}

/** Computes the phase from the container statuses. `ended`: no container will be started again. */
export function phaseOf(
  pod: Pod,
  initStatuses: readonly ContainerStatus[],
  statuses: readonly ContainerStatus[],
  ended: boolean,
): PodPhase {
  const init = tallyInit(pod, initStatuses);
  if (init.failed) return 'Failed';
  const tally: Tally = {
    running: init.running,
    waiting: init.waiting,
    stopped: 0,
    succeeded: 0,
    unknown: init.unknown,
  };
  for (const container of pod.spec.containers) count(tally, statusOf(statuses, container.name));
  const initialized = tally.stopped > 0 || statuses.some((status) => status.state?.running);
  if (init.pending || (init.sidecarsPending && !initialized) || tally.waiting > 0) return 'Pending';
  if (tally.unknown > 0) return 'Pending';
  if (tally.running > 0) return 'Running';
  if (tally.stopped === 0) return 'Pending';
  const restarts = pod.spec.containers.some((container) => {
    const terminated = statusOf(statuses, container.name)?.state?.terminated;
    return !terminated || restartsAfter(pod, container, 'app', terminated.exitCode);
  });
  if (restarts && !ended) return 'Running';
  return tally.stopped === tally.succeeded ? 'Succeeded' : 'Failed';
}

function tallyInit(pod: Pod, statuses: readonly ContainerStatus[]) {
  const tally = { pending: false, failed: false, sidecarsPending: false, running: 0, waiting: 0, unknown: 0 };
  for (const container of pod.spec.initContainers ?? []) {
    const status = statusOf(statuses, container.name);
    const { terminated, waiting, running } = status?.state ?? {};
    const last = status?.lastState?.terminated;
    if (!isSidecar(container)) {
      if (terminated?.exitCode) tally.failed ||= !restartsAfter(pod, container, 'init', terminated.exitCode);
      // An init container that runs or will run again keeps the pod pending.
      if (terminated?.exitCode !== 0) tally.pending = true;
    } else if (running) {
      tally.running++;
      tally.sidecarsPending ||= !status?.started;
    } else if (waiting && !last) {
      tally.waiting++;
      tally.sidecarsPending = true;
    } else if (!terminated && !waiting) {
      tally.unknown++;
      tally.sidecarsPending = true;
    }
  }
  return tally;
}

function count(tally: Tally, status: ContainerStatus | undefined): void {
  const { running, terminated, waiting } = status?.state ?? {};
  if (running) tally.running++;
  else if (terminated) {
    tally.stopped++;
    if (terminated.exitCode === 0) tally.succeeded++;
  } else if (waiting) {
    if (status?.lastState?.terminated) tally.stopped++;
    else tally.waiting++;
  } else tally.unknown++;
}

function statusOf(statuses: readonly ContainerStatus[], name: string): ContainerStatus | undefined {
  return statuses.find((status) => status.name === name);
}
