import { selectorOfLabels, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import { isPodActive, isPodReady } from '@trireme/rules/pods';
import { endpointslices, nodes, services } from '@trireme/schema/resources';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import type { Action, Controller, View } from '../controller.ts';
import { selectedPods } from '../lookups.ts';

/** Smaller clusters never wait. */
const leastNodes = 100;
const waitPerNodeMs = 1;
/** An older pod that is not ready may never be. */
const startingMs = 120_000;

/**
 * Each write of a slice goes to every node. So in a large cluster, a new endpoint waits for the other pods of its Service that are still
 * starting, at most a second for each thousand nodes. The first ready endpoint does not wait, nor does a change of a serving one.
 */
export function gatherStarts(reconcile: Controller['reconcile']): Controller['reconcile'] {
  const waitingSinceMs = new Map<string, number>();
  return (key, view, nowMs, monotonicMs = nowMs) => {
    const plan = reconcile(key, view, nowMs, monotonicMs);
    const sinceMs = waitingSinceMs.get(key) ?? monotonicMs;
    waitingSinceMs.delete(key);
    const count = view.list(nodes).length;
    const leftMs = sinceMs + count * waitPerNodeMs - monotonicMs;
    if (count < leastNodes || leftMs <= 0 || plan.actions.length === 0) return plan;
    if (!plan.actions.every((action) => onlyAdds(action, view)) || !hasStartingPods(key, view, nowMs)) return plan;
    waitingSinceMs.set(key, sinceMs);
    return { actions: [], requeueAfterMs: leftMs };
  };
}

function onlyAdds(action: Action, view: View): boolean {
  if (action.type !== 'update') return false;
  const { metadata, ports, endpoints } = action.object as EndpointSlice;
  const old = view.get(endpointslices, metadata.name, metadata.namespace);
  const serving = old?.endpoints?.filter(({ conditions }) => conditions?.ready || conditions?.serving) ?? [];
  if (!serving.some(({ conditions }) => conditions?.ready)) return false;
  const next = new Map(endpoints?.map((endpoint) => [endpoint.addresses[0], endpoint]));
  return (
    semanticEqual([ports, metadata.labels], [old?.ports, old?.metadata.labels]) &&
    serving.every((endpoint) => semanticEqual(endpoint, next.get(endpoint.addresses[0])))
  );
}

function hasStartingPods(key: string, view: View, nowMs: number): boolean {
  const { name, namespace } = splitObjectKey(key);
  const selector = selectorOfLabels(view.get(services, name, namespace)?.spec.selector);
  return selectedPods(view, namespace, selector).some(
    (pod) =>
      isPodActive(pod) && !isPodReady(pod) && nowMs - Date.parse(pod.metadata.creationTimestamp ?? '') < startingMs,
  );
}
