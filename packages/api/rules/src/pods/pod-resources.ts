import {
  addQuantities,
  addResources,
  compareQuantities,
  getCondition,
  maxResources,
  type Quantity,
  type Resources,
  validResources,
  zeroQuantity,
} from '@trireme/api-machinery';
import type { Container, Pod, PodSpec, ResourceRequirements } from '@trireme/schema/types/core/v1';
import { containerStatusesOf, isSidecar } from './containers.ts';

type WithSpec = Pick<Pod, 'spec'>;

/**
 * The resources that a pod needs on its node: the requests of its containers, or the pod's own request for each resource
 * that `spec.resources` names, plus the overhead.
 */
export function podRequests({ spec }: WithSpec): Resources {
  const requests = withPodLevel(containerRequests(spec), spec.resources?.requests);
  return addResources(requests, validResources(spec.overhead));
}

/** True during a resize, and while the kubelet has not seen the last change of the pod, which may be one. */
export function mayBeResizing({ metadata, status = {} }: Pod): boolean {
  if (status.observedGeneration !== undefined && status.observedGeneration !== metadata.generation) return true;
  return ['PodResizePending', 'PodResizeInProgress'].some((type) => getCondition(status.conditions, type));
}

/**
 * The resources that a pod holds on its node. During a resize these are the larger of the wanted and the reported requests,
 * and only the reported ones if the resize is infeasible.
 */
export function heldRequests(pod: Pod): Resources {
  if (!mayBeResizing(pod)) return podRequests(pod);
  const pending = getCondition(pod.status?.conditions, 'PodResizePending');
  const reported = podRequests({ spec: reportedSpec(pod) });
  return pending?.reason === 'Infeasible' ? reported : maxResources(podRequests(pod), reported);
}

function reportedSpec({ spec, status = {} }: Pod): PodSpec {
  const statuses = containerStatusesOf({ status });
  const reported = (container: Container): Container => ({
    ...container,
    resources: statuses.find(({ name }) => name === container.name)?.resources ?? container.resources,
  });
  const [containers, initContainers] = [spec.containers.map(reported), spec.initContainers?.map(reported)];
  return { ...spec, containers, initContainers, resources: status.resources };
}

/** The most that a pod may use. A resource that is absent has no limit. Overhead raises only the limits that are set. */
export function podLimits({ spec }: WithSpec): Resources {
  const limits = withPodLevel(containerLimits(spec), spec.resources?.limits);
  const overhead = [...validResources(spec.overhead)].filter(([name]) => (limits.get(name)?.nanos ?? 0n) > 0n);
  return addResources(limits, new Map(overhead));
}

/** True if `spec.resources` sets a request or limit for the whole pod. */
export function hasPodResources({ spec }: WithSpec): boolean {
  const names = Object.keys({ ...spec.resources?.requests, ...spec.resources?.limits });
  return names.some(isPodLevelResource);
}

/** True for the resources that `spec.resources` can set for a whole pod: cpu, memory and huge pages. */
export function isPodLevelResource(name: string): boolean {
  return name === 'cpu' || name === 'memory' || name.startsWith('hugepages-');
}

/** The requests of a pod's containers together, without `spec.resources` and overhead. */
export function containerRequests(spec: PodSpec): Resources {
  return together(spec, 'requests');
}

/** The limits of a pod's containers together. A container without a limit adds nothing, so this alone bounds no pod. */
export function containerLimits(spec: PodSpec): Resources {
  return together(spec, 'limits');
}

/**
 * The sum of main containers and sidecars or, if that is more, the peak while the pod starts: an init container runs
 * beside the sidecars that come before it.
 * https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers
 */
function together(spec: PodSpec, side: 'requests' | 'limits'): Resources {
  const [main, sidecars, startPeak] = [
    new Map<string, Quantity>(),
    new Map<string, Quantity>(),
    new Map<string, Quantity>(),
  ];
  // The maps change in place, because a copy for each container takes quadratic time if each names another resource.
  for (const { resources } of spec.containers)
    for (const [name, amount] of validResources(resources?.[side])) main.set(name, plus(main, name, amount));
  for (const container of spec.initContainers ?? []) {
    for (const [name, amount] of validResources(container.resources?.[side])) {
      const [sum, peak] = [plus(sidecars, name, amount), startPeak.get(name)];
      if (isSidecar(container)) sidecars.set(name, sum);
      if (!peak || compareQuantities(sum, peak) > 0) startPeak.set(name, sum);
    }
  }
  return maxResources(addResources(main, sidecars), startPeak);
}

function plus(sums: Resources, name: string, amount: Quantity): Quantity {
  return addQuantities(sums.get(name) ?? zeroQuantity, amount);
}

function withPodLevel(containers: Resources, list: ResourceRequirements['requests']): Resources {
  const own = [...validResources(list)].filter(([name]) => isPodLevelResource(name));
  return own.length === 0 ? containers : new Map([...containers, ...own]);
}
