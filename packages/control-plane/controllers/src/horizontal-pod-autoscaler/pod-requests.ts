import { parseQuantity, quantityMilliValue } from '@trireme/api-machinery';
import { sidecarsOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { NoCountError } from './replica-count.ts';

/** The requests of each pod in thousandths of the resource's unit, by pod name. `container`: only those of this container. */
export function requestsOf(
  pods: readonly Pod[],
  resource: string,
  container: string | undefined,
): ReadonlyMap<string, number> {
  return new Map(pods.map((pod) => [pod.metadata.name ?? '', requestOf(pod, resource, container)]));
}

function requestOf({ metadata, spec }: Pod, resource: string, container: string | undefined): number {
  const ofPod = container === undefined ? spec.resources?.requests?.[resource] : undefined;
  if (ofPod !== undefined) return quantityMilliValue(parseQuantity(ofPod));
  const counted = [...spec.containers, ...sidecarsOf(spec)].filter(
    ({ name }) => container === undefined || name === container,
  );
  if (counted.length === 0) throw new NoCountError(`container ${container} not found in Pod ${metadata.name}`);
  return counted.reduce((sum, { name, resources }) => {
    const request = resources?.requests?.[resource];
    if (request === undefined) {
      throw new NoCountError(`missing request for ${resource} in container ${name} of Pod ${metadata.name}`);
    }
    return sum + quantityMilliValue(parseQuantity(request));
  }, 0);
}
