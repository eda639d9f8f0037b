import { resourceCount, validResources } from '@trireme/api-machinery';
import { containersOf, podRequests } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { amountText, type ScarceResource, type Shortage } from './node-pressure.ts';

/** A pod and its use of one resource. */
export interface MeasuredPod {
  readonly pod: Pod;
  /** Undefined if it cannot be measured. */
  readonly used: number | undefined;
  /** Bytes by container name. Empty for resources that are not measured for each container. */
  readonly containers: ReadonlyMap<string, number>;
}

/**
 * Orders pods for eviction: first pods that use more than they request, then pods with a low priority, then those furthest above
 * their request. Process ids cannot be requested, so the priority comes first for them.
 * https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/#pod-selection-for-kubelet-eviction
 */
export function evictionOrder(pods: readonly MeasuredPod[], resource: ScarceResource): readonly MeasuredPod[] {
  const ranked = pods.map((measured) => {
    // A pod without a measurement is evicted first, as upstream does.
    const excess = (measured.used ?? Number.POSITIVE_INFINITY) - requestOf(measured.pod, resource);
    const exceeds = resource !== 'pids' && excess > 0;
    return { measured, excess, exceeds, priority: measured.pod.spec.priority ?? 0 };
  });
  return ranked
    .sort(
      (a, b) =>
        Number(b.exceeds) - Number(a.exceeds) ||
        a.priority - b.priority ||
        (b.excess === a.excess ? 0 : b.excess - a.excess),
    )
    .map(({ measured }) => measured);
}

/** Upstream's message. It names the containers that use more than they request. */
export function evictionMessage(
  { resource, threshold, available }: Pick<Shortage, 'resource' | 'threshold' | 'available'>,
  { pod, containers }: MeasuredPod,
): string {
  const sentences = [
    `The node was low on resource: ${resource}. `,
    `Threshold quantity: ${amountText(threshold)}, available: ${amountText(available)}. `,
  ];
  for (const { name, resources } of containersOf(pod.spec)) {
    const used = containers.get(name) ?? 0;
    const request = resourceCount(validResources(resources?.requests), resource);
    if (used <= request) continue;
    const amounts = `was using ${amountText(used)}, request is ${amountText(request)}`;
    sentences.push(`Container ${name} ${amounts}, has larger consumption of ${resource}. `);
  }
  return sentences.join('');
}

function requestOf(pod: Pod, resource: ScarceResource): number {
  return resourceCount(podRequests(pod), resource);
}
