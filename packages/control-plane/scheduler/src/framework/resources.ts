import { parseResources, type Resources, resourceUnits } from '@trireme/api-machinery';
import { remember } from '@trireme/base';
import { heldRequests } from '@trireme/rules/pods';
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

/** Computed once for each pod object. */
export const requestsOfPod = remember((pod: Pod): Amounts => amountsIn(heldRequests(pod)));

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
