import { timeText } from '@trireme/api-machinery';
import { compareText, getOwn } from '@trireme/base';
import type {
  ContainerState,
  ContainerStateWaiting,
  ContainerStatus,
  Pod,
  ResourceRequirements,
  ResourceStatus,
  VolumeMount,
  VolumeMountStatus,
} from '@trireme/schema/types/core/v1';
import { environmentSourceNames } from '../container/environment.ts';
import { type ContainerKind, containerIdText, findContainer, type PodContainer, podContainers } from '../identity.ts';
import type { PodMemory } from '../sync/memory.ts';
import { exitReason, latestContainer, type ObservedContainer, type ObservedPod } from '../sync/observed.ts';
import { hasStarted, isReady } from '../sync/probe-state.ts';
import { actualResources } from '../sync/resize.ts';
import { currentRound } from '../sync/restart-all.ts';
import { wantsStart } from '../sync/restart-policy.ts';

export interface StatusInput {
  readonly pod: Pod;
  readonly observed: ObservedPod;
  readonly memory: PodMemory;
  /** 'containerd' */
  readonly runtimeName: string;
  /** No container of the pod runs or will run again. */
  readonly ended: boolean;
  /** By the name of the container. */
  readonly deviceHealth?: ReadonlyMap<string, readonly ResourceStatus[]> | undefined;
}

/** As in upstream's API, init containers are in the order of the spec and others are sorted by name. */
export function containerStatuses(input: StatusInput, kinds: readonly ContainerKind[]): readonly ContainerStatus[] {
  const entries = podContainers(input.pod).filter((entry) => kinds.includes(entry.kind));
  const statuses = entries.map((entry) => {
    const allocatedResourcesStatus = input.deviceHealth?.get(entry.container.name);
    const volumeMounts = entry.container.volumeMounts?.map(mountStatus);
    return {
      ...containerStatus(input, entry),
      ...(volumeMounts?.length ? { volumeMounts } : {}),
      ...(allocatedResourcesStatus && { allocatedResourcesStatus }),
    };
  });
  return kinds.includes('init') ? statuses : statuses.sort((a, b) => compareText(a.name, b.name));
}

/** The runtime does not report what became of `IfPossible`, so the status leaves that open. */
function mountStatus({ name, mountPath, readOnly, recursiveReadOnly = 'Disabled' }: VolumeMount): VolumeMountStatus {
  if (!readOnly) return { name, mountPath };
  return { name, mountPath, readOnly, ...(recursiveReadOnly !== 'IfPossible' && { recursiveReadOnly }) };
}

function containerStatus(input: StatusInput, entry: PodContainer): ContainerStatus {
  const { name } = entry.container;
  const latest = latestContainer(input.observed, name);
  const old = oldStatus(input, name);
  // Containers of ended pods are removed when the disk is full.
  if (!latest) return input.ended && old?.state?.terminated ? old : missingStatus(input, entry, old);
  const { earlier } = currentRound(input.pod, input.observed, input.memory);
  const { state, lastState } = statesOf(input, entry, latest, earlier);
  const running = latest.state === 'running';
  const verdicts = input.memory.verdicts[latest.id];
  const started = running && hasStarted(entry.container, verdicts);
  const ready =
    entry.kind === 'init' ? state.terminated?.exitCode === 0 : running && isReady(entry.container, verdicts);
  return {
    name,
    state,
    lastState: lastState ?? {},
    ready,
    restartCount: reportedRestarts(input.pod, latest),
    image: latest.image,
    imageID: latest.imageRef,
    containerID: containerIdText(input.runtimeName, latest.id),
    started,
    ...(running ? resourceStatus(actualResources(input.memory, latest, entry.container)) : {}),
  };
}

/** A Job counts restarts as failures, and an interruption is none. */
function reportedRestarts({ spec }: Pod, { restartCount, earlierInterruptions = 0 }: ObservedContainer): number {
  return (spec.restartPolicy ?? 'Always') === 'Always' ? restartCount : restartCount - earlierInterruptions;
}

function resourceStatus(
  resources: ResourceRequirements = {},
): Pick<ContainerStatus, 'resources' | 'allocatedResources'> {
  const { requests, limits } = resources;
  const actual = { ...(limits ? { limits } : {}), ...(requests ? { requests } : {}) };
  return { ...(requests ? { allocatedResources: requests } : {}), resources: actual };
}

/** The status of a container that the runtime does not have: not created yet, or removed. */
function missingStatus(input: StatusInput, entry: PodContainer, old: ContainerStatus | undefined): ContainerStatus {
  const { container } = entry;
  const state = stateOfMissing(input, entry, old);
  return {
    name: container.name,
    state,
    lastState: old?.lastState ?? {},
    ready: entry.kind === 'init' && state.terminated?.exitCode === 0,
    restartCount: old?.restartCount ?? 0,
    image: container.image ?? '',
    imageID: '',
    started: false,
  };
}

function stateOfMissing(
  input: StatusInput,
  { kind, container }: PodContainer,
  old: ContainerStatus | undefined,
): ContainerState {
  const { running, terminated } = old?.state ?? {};
  const { pod, observed } = input;
  // Old init containers are removed while the pod runs. They must have succeeded, because others have started.
  if (kind === 'init' && pod.spec.containers.some(({ name }) => latestContainer(observed, name))) {
    return { terminated: terminated ?? { exitCode: 0, reason: 'Completed', message: forgottenInit } };
  }
  if ((running || terminated) && (input.ended || pod.spec.restartPolicy === 'Never')) {
    return { terminated: terminated ?? { exitCode: 137, reason: 'ContainerStatusUnknown', message: lostContainer } };
  }
  const byDefault = hasInit(pod) ? { reason: 'PodInitializing' } : { reason: 'ContainerCreating' };
  return { waiting: waitingState(input, container.name) ?? byDefault };
}

const forgottenInit =
  'Unable to get init container status from container runtime and pod has been initialized, treat it as exit normally';
const lostContainer = 'The container could not be located when the pod was terminated';

const hasInit = (pod: Pod): boolean => (pod.spec.initContainers ?? []).length > 0;

function waitingState({ memory }: StatusInput, name: string): ContainerStateWaiting | undefined {
  const waiting = getOwn(memory.waiting, name);
  return waiting && { reason: waiting.reason, ...(waiting.message ? { message: waiting.message } : {}) };
}

/**
 * The current and the last state. A container that must wait for its restart is `waiting`, and its termination moves to
 * lastState. If it can restart at once, the state stays `terminated`.
 */
function statesOf(
  input: StatusInput,
  { kind, container }: PodContainer,
  latest: ObservedContainer,
  earlierRounds: readonly ObservedContainer[],
): { readonly state: ContainerState; readonly lastState: ContainerState | undefined } {
  const { pod, observed, memory } = input;
  const stateIn = (each: ObservedContainer): ContainerState => {
    const own = stateOf(input, each);
    const wasKilled = earlierRounds.includes(each) && own.terminated?.exitCode === 137 && each.reason !== 'OOMKilled';
    return wasKilled ? { terminated: { ...own.terminated, ...restartingAll } } : own;
  };
  const state = stateIn(latest);
  const earlier = observed.containers.find(
    (other) => other.name === latest.name && other.id !== latest.id && other.state === 'exited',
  );
  const lastState = earlier ? stateIn(earlier) : oldStatus(input, latest.name)?.lastState;
  if (input.ended || pod.metadata.deletionTimestamp || latest.state === 'running') return { state, lastState };
  const byPolicy = wantsStart(pod, container, kind, latest);
  // These restart against their policy. The state `terminated` would be final, for the phase and for the API.
  const isReplaced = byPolicy ? latest.interrupted : memory.replaced.includes(latest.id);
  const replaced = isReplaced ? { reason: 'ContainerCreating' } : undefined;
  const forced = earlierRounds.includes(latest) ? restartingAll : replaced;
  const waiting = (byPolicy || forced) && (waitingState(input, latest.name) ?? forced);
  if (!waiting) return { state, lastState };
  return { state: { waiting }, lastState: state.terminated ? state : lastState };
}

const restartingAll = {
  reason: 'RestartingAllContainers',
  message: 'The container is removed because RestartAllContainers in place',
};

function stateOf(input: StatusInput, container: ObservedContainer): ContainerState {
  if (container.state === 'running') return { running: { startedAt: timeText(container.startedAtMs) } };
  if (container.state === 'created') return { waiting: { reason: 'ContainerCreating' } };
  const lost = container.state === 'unknown';
  return {
    terminated: {
      exitCode: lost ? 137 : container.exitCode,
      reason: lost ? 'ContainerStatusUnknown' : exitReason(container),
      ...(container.message ? { message: terminationMessageOf(input.pod, container) } : {}),
      ...(container.startedAtMs > 0 ? { startedAt: timeText(container.startedAtMs) } : {}),
      ...(container.finishedAtMs > 0 ? { finishedAt: timeText(container.finishedAtMs) } : {}),
      containerID: containerIdText(input.runtimeName, container.id),
    },
  };
}

/** The runtime keeps the error of a start, which quotes the program. The event of that start has it without the Secret's value. */
function terminationMessageOf(pod: Pod, { name, reason, message }: ObservedContainer): string {
  const spec = reason === 'StartError' ? findContainer(pod, name)?.container : undefined;
  const program = spec?.command?.[0] ?? spec?.args?.[0] ?? '';
  if (!spec || !program.includes('$(') || environmentSourceNames(spec).secrets.length === 0) return message;
  return `the program "${program}" did not start. Its name can have the value of a Secret, so only the pod's events have the cause`;
}

function oldStatus({ pod, memory }: StatusInput, name: string): ContainerStatus | undefined {
  const status = memory.status ?? pod.status;
  const all = [
    ...(status?.containerStatuses ?? []),
    ...(status?.initContainerStatuses ?? []),
    ...(status?.ephemeralContainerStatuses ?? []),
  ];
  return all.find((entry) => entry.name === name);
}
