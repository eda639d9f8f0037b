import { parseResources, type Resources, resourceUnits } from '@trireme/api-machinery';
import { remember } from '@trireme/base';
import { heldRequests, mayBeResizing } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';

/** Amounts by resource name: 'cpu' in thousandths, everything else in its own unit (bytes, counts). */
export type Amounts = ReadonlyMap<string, number>;

export const noAmounts: Amounts = new Map();

export function amountsOf(quantities: Readonly<Record<string, string>> | undefined): Amounts {
  return amountsIn(parseResources(quantities ?? {}));
}

function amountsIn(resources: Resources): Amounts {
  return new Map([...resources].map(([name, quantity]) => [name, resourceUnits(name, quantity)]));
}

/** Differs for different amounts. */
export function amountsKey(amounts: Amounts): string {
  let key = '';
  for (const [name, amount] of amounts) key += `${name}=${amount} `;
  return key;
}

/** a + factor * b */
export function addAmounts(a: Amounts, b: Amounts, factor = 1): Amounts {
  if (b.size === 0) return a;
  const sum = new Map(a);
  for (const [name, amount] of b) sum.set(name, (sum.get(name) ?? 0) + factor * amount);
  return sum;
}

const ofContainers = new WeakMap<object, { readonly spec: Pod['spec']; readonly requests: Amounts }>();
const whileResizing = remember((pod: Pod): Amounts => amountsIn(heldRequests(pod)));

/** Computed once for all pods that share their containers in memory, as those of one template do. */
export function requestsOfPod(pod: Pod): Amounts {
  if (mayBeResizing(pod)) return whileResizing(pod);
  const { spec } = pod;
  const known = ofContainers.get(spec.containers);
  const isSame =
    known !== undefined &&
    known.spec.initContainers === spec.initContainers &&
    known.spec.resources === spec.resources &&
    known.spec.overhead === spec.overhead;
  if (isSame) return known.requests;
  const requests = amountsIn(heldRequests(pod));
  ofContainers.set(spec.containers, { spec, requests });
  return requests;
}

/** Counted for a pod that requests none of a resource when nodes are scored, so that such pods are spread too. */
export const assumedAmounts: Amounts = new Map([
  ['cpu', 100],
  ['memory', 200 * 1024 * 1024],
]);

/** The CPU and memory that a pod on a node counts for when nodes are scored. */
export function scoredAmounts(pod: Pod, requests: Amounts): Amounts {
  const asksNone = (name: string): boolean =>
    pod.spec.containers.every(({ resources }) => resources?.requests?.[name] === undefined);
  return new Map(
    [...assumedAmounts].map(([name, assumed]) => [name, (requests.get(name) ?? 0) + (asksNone(name) ? assumed : 0)]),
  );
}
