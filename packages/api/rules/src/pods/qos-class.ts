import { compareQuantities, type Quantity, tryParseQuantity } from '@trireme/api-machinery';
import type { Pod, ResourceRequirements } from '@trireme/schema/types/core/v1';
import { containersOf } from './containers.ts';
import { hasPodResources } from './pod-resources.ts';

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

const counted = ['cpu', 'memory'] as const;

/**
 * The class by which a node that runs out of resources chooses the pods to evict.
 * https://kubernetes.io/docs/concepts/workloads/pods/pod-qos/
 */
export function qosClassOf(pod: Pick<Pod, 'spec'>): QosClass {
  const { spec } = pod;
  const all = hasPodResources(pod)
    ? [spec.resources ?? {}]
    : containersOf(spec).map(({ resources }) => resources ?? {});
  if (all.every(isUnset)) return 'BestEffort';
  return all.every(isFixed) ? 'Guaranteed' : 'Burstable';
}

/** The class that the API stored when the pod was created, which never changes; computed if the pod has none. */
export function storedQosClass(pod: Pick<Pod, 'spec' | 'status'>): QosClass {
  const stored = pod.status?.qosClass;
  return stored === 'Guaranteed' || stored === 'Burstable' || stored === 'BestEffort' ? stored : qosClassOf(pod);
}

function positive(text: string | undefined): Quantity | undefined {
  const quantity = text === undefined ? undefined : tryParseQuantity(String(text));
  return quantity && quantity.nanos > 0n ? quantity : undefined;
}

function isUnset({ requests, limits }: ResourceRequirements): boolean {
  return counted.every((name) => !positive(requests?.[name]) && !positive(limits?.[name]));
}

/** True if both cpu and memory have a limit that equals the request. */
function isFixed({ requests, limits }: ResourceRequirements): boolean {
  return counted.every((name) => {
    const limit = positive(limits?.[name]);
    // A missing request defaults to the limit. The API stores that default, but a static pod may not have it.
    const request = requests?.[name] === undefined ? limit : positive(requests[name]);
    return limit !== undefined && request !== undefined && compareQuantities(request, limit) === 0;
  });
}
