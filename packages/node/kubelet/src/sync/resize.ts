import { containerStatusesOf } from '@trireme/rules/pods';
import type { Container, Pod, ResourceRequirements } from '@trireme/schema/types/core/v1';
import { type PodContainer, podContainers } from '../identity.ts';
import { allocationOf, changedResources, hasAllocation, reportedAllocation } from './allocation.ts';
import type { PodMemory } from './memory.ts';
import { latestContainer, type ObservedContainer, type ObservedPod } from './observed.ts';

/** How a running container gets the resources of its spec. `restart`: its resizePolicy asks for that. */
export type ResizeWay = 'none' | 'in-place' | 'restart';

export function resizeWay(
  pod: Pod,
  memory: PodMemory,
  { kind, container }: PodContainer,
  running: ObservedContainer,
): ResizeWay {
  if (kind === 'ephemeral') return 'none';
  const changed = changedResources(
    withSharedLimits(container.resources, pod.spec.resources),
    withSharedLimits(actualResources(memory, running, container), actualSharedResources(pod, memory, running)),
  );
  if (changed.length === 0) return 'none';
  const restarts = (container.resizePolicy ?? []).some(
    ({ resourceName, restartPolicy }) => restartPolicy === 'RestartContainer' && changed.includes(resourceName),
  );
  // The end of an init container can fail its pod.
  return restarts && kind !== 'init' ? 'restart' : 'in-place';
}

/** The limits of the whole pod apply to a container without its own. */
export function withSharedLimits(
  own: ResourceRequirements | undefined,
  shared: ResourceRequirements | undefined,
): ResourceRequirements | undefined {
  return shared?.limits ? { ...own, limits: { ...shared.limits, ...own?.limits } } : own;
}

/** The resources that a running container has, which differ from its spec until a resize is complete. */
export function actualResources(
  memory: PodMemory,
  { id, resources }: ObservedContainer,
  container: Container,
): ResourceRequirements | undefined {
  return memory.resized[id]?.own ?? resources ?? container.resources;
}

/** The resources that the whole pod had when the container was created or last resized. */
export function actualSharedResources(
  pod: Pod,
  memory: PodMemory,
  { id, podResources }: ObservedContainer,
): ResourceRequirements | undefined {
  return memory.resized[id]?.shared ?? podResources ?? actualPodResources(pod, memory);
}

/** The `spec.resources` that the control group of the pod has. */
export function actualPodResources(
  pod: Pod,
  { actuated = allocationOf(pod) }: PodMemory,
): ResourceRequirements | undefined {
  return actuated.pod;
}

export interface ContainerResize {
  readonly way: Exclude<ResizeWay, 'none'>;
  readonly container: Container;
  readonly running: ObservedContainer;
}

/** The running containers that have other resources than their spec. */
export function containerResizes(pod: Pod, observed: ObservedPod, memory: PodMemory): readonly ContainerResize[] {
  return podContainers(pod).flatMap((entry) => {
    const running = latestContainer(observed, entry.container.name);
    if (running?.state !== 'running') return [];
    const way = resizeWay(pod, memory, entry, running);
    return way === 'none' ? [] : [{ way, container: entry.container, running }];
  });
}

/** True if the control group of the pod or a running container has other resources than the spec. */
export function needsResize(pod: Pod, observed: ObservedPod, memory: PodMemory): boolean {
  const isGroupOutdated = memory.actuated !== undefined && !hasAllocation(pod, memory.actuated);
  return (
    (isGroupOutdated && observed.sandboxes[0]?.ready === true) || containerResizes(pod, observed, memory).length > 0
  );
}

/** The actual resources by the status in the API, for a kubelet that has just started. */
export function reportedSizes(pod: Pod): Pick<PodMemory, 'resized' | 'actuated'> {
  const { status = {} } = pod;
  const allocation = reportedAllocation(pod);
  const all = containerStatusesOf({ status });
  const resized = all.flatMap(({ containerID, resources }) => {
    const id = containerID?.split('://')[1];
    return id && resources ? [[id, { own: resources, shared: allocation.pod ?? {} }] as const] : [];
  });
  // The status does not tell whether an interrupted resize has reached the control group.
  const isInterrupted = status.conditions?.some(({ type }) => type === 'PodResizeInProgress');
  const actuated = isInterrupted ? { ...allocation, containers: new Map() } : allocation;
  return { resized: Object.fromEntries(resized), actuated };
}
