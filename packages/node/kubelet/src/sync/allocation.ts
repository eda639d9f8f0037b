import { compareQuantities, validResources, zeroQuantity } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import { containerStatusesOf, mayBeResizing } from '@trireme/rules/pods';
import type { Container, Pod, ResourceRequirements } from '@trireme/schema/types/core/v1';

/** The resources that can change while a container runs. */
export const resizable = ['cpu', 'memory'] as const;

type Amounts = ResourceRequirements | undefined;

/** The parts of a pod's spec that a resize changes. */
export interface Allocation {
  /** `spec.resources` */
  readonly pod: Amounts;
  /** By name. */
  readonly containers: ReadonlyMap<string, Amounts>;
}

export function allocationOf({ spec }: Pod): Allocation {
  const all = [...(spec.initContainers ?? []), ...spec.containers];
  return { pod: spec.resources, containers: new Map(all.map(({ name, resources }) => [name, resources])) };
}

/** The allocation by the status in the API, for a kubelet that has just started. The spec fills the gaps. */
export function reportedAllocation(pod: Pod): Allocation {
  const { status = {} } = pod;
  const wanted = allocationOf(pod);
  if (!status.startTime) return wanted;
  const statuses = containerStatusesOf({ status });
  const reported = statuses.flatMap(({ name, resources }) => (resources ? [[name, resources] as const] : []));
  return {
    // Older kubelets did not report the resources of the whole pod. Otherwise a resize has added them.
    pod: status.resources ?? (mayBeResizing(pod) ? undefined : wanted.pod),
    containers: new Map([...wanted.containers, ...reported]),
  };
}

export function hasAllocation({ spec }: Pod, allocation: Allocation): boolean {
  const isAllocated = ({ name, resources }: Container): boolean =>
    changedResources(resources, allocation.containers.get(name)).length === 0;
  return (
    changedResources(spec.resources, allocation.pod).length === 0 &&
    spec.containers.every(isAllocated) &&
    (spec.initContainers?.every(isAllocated) ?? true)
  );
}

/** The pod with the allocation in its spec. The same object if it has that allocation already. */
export function withAllocation(pod: Pod, allocation: Allocation): Pod {
  if (hasAllocation(pod, allocation)) return pod;
  const sized = (container: Container): Container => ({
    ...container,
    resources: allocation.containers.get(container.name),
  });
  const { containers, initContainers } = pod.spec;
  const lists = { containers: containers.map(sized), initContainers: initContainers?.map(sized) };
  return { ...pod, spec: { ...pod.spec, ...lists, resources: allocation.pod } };
}

/** The resizable resources whose request or limit differs. */
export function changedResources(a: Amounts, b: Amounts): readonly string[] {
  if (equalJson(a, b)) return [];
  const amount = (list: ResourceRequirements['limits'], name: string) => validResources(list).get(name) ?? zeroQuantity;
  return resizable.filter((name) =>
    (['requests', 'limits'] as const).some(
      (side) => compareQuantities(amount(a?.[side], name), amount(b?.[side], name)) !== 0,
    ),
  );
}
