import {
  compareQuantities,
  formatQuantity,
  nanosPerUnit,
  type Quantity,
  quantityAsNumber,
  type Resources,
  validResources,
} from '@trireme/api-machinery';
import { podLimits, podRequests } from '@trireme/rules/pods';
import type { LimitRangeItem, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';

interface Demand {
  readonly requests: Resources;
  readonly limits: Resources;
}

/** How a pod breaks the limits for its containers and for all of them together. The texts are upstream's. */
export function podProblems(limits: readonly LimitRangeItem[], { spec }: Pod): readonly string[] {
  const containers = [...spec.containers, ...(spec.initContainers ?? [])].map(({ resources }) => ({
    requests: validResources(resources?.requests),
    limits: validResources(resources?.limits),
  }));
  const { overhead: _overhead, ...own } = spec;
  const pod = { requests: podRequests({ spec: own }), limits: podLimits({ spec: own }) };
  return limits.flatMap((item) => {
    if (item.type === 'Pod') return demandProblems(item, pod);
    return item.type === 'Container' ? containers.flatMap((container) => demandProblems(item, container)) : [];
  });
}

/** A claim has no limits, so its request must keep to the maximum. */
export function claimProblems(limits: readonly LimitRangeItem[], { spec }: PersistentVolumeClaim): readonly string[] {
  const requests = validResources(spec?.resources?.requests);
  return limits
    .filter(({ type }) => type === 'PersistentVolumeClaim')
    .flatMap(({ type, min, max }) => [
      ...eachOf(min, (name, least) => minimumProblem(`minimum ${name} usage per ${type}`, least, requests.get(name))),
      ...eachOf(max, (name, most) => {
        const request = requests.get(name);
        const rule = `maximum ${name} usage per ${type} is ${formatQuantity(most)}`;
        if (!request) return `${rule}.  No request is specified`;
        return exceeds(request, most) ? `${rule}, but request is ${formatQuantity(request)}` : undefined;
      }),
    ]);
}

function demandProblems(item: LimitRangeItem, { requests, limits }: Demand): readonly string[] {
  const { type, min, max, maxLimitRequestRatio } = item;
  return [
    ...eachOf(min, (name, least) =>
      minimumProblem(`minimum ${name} usage per ${type}`, least, requests.get(name), limits.get(name)),
    ),
    ...eachOf(max, (name, most) => {
      const [request, limit] = [requests.get(name), limits.get(name)];
      const rule = `maximum ${name} usage per ${type} is ${formatQuantity(most)}`;
      if (!limit) return `${rule}.  No limit is specified`;
      if (exceeds(limit, most)) return `${rule}, but limit is ${formatQuantity(limit)}`;
      return request && exceeds(request, most) ? `${rule}, but request is ${formatQuantity(request)}` : undefined;
    }),
    ...eachOf(maxLimitRequestRatio, (name, ratio) => {
      const [request, limit] = [requests.get(name), limits.get(name)];
      const rule = `${name} max limit to request ratio per ${type} is ${formatQuantity(ratio)}`;
      if (!request?.nanos) return `${rule}, but no request is specified or request is 0`;
      if (!limit?.nanos) return `${rule}, but no limit is specified or limit is 0`;
      if (limit.nanos * nanosPerUnit <= request.nanos * ratio.nanos) return undefined;
      const provided = quantityAsNumber(limit) / quantityAsNumber(request);
      return `${rule}, but provided ratio is ${provided.toFixed(6)}`;
    }),
  ];
}

function eachOf(
  list: LimitRangeItem['max'],
  problemOf: (name: string, bound: Quantity) => string | undefined,
): readonly string[] {
  return [...validResources(list)].flatMap(([name, bound]) => problemOf(name, bound) ?? []);
}

function minimumProblem(title: string, least: Quantity, request?: Quantity, limit?: Quantity): string | undefined {
  const rule = `${title} is ${formatQuantity(least)}`;
  if (!request) return `${rule}.  No request is specified`;
  if (exceeds(least, request)) return `${rule}, but request is ${formatQuantity(request)}`;
  return limit && exceeds(least, limit) ? `${rule}, but limit is ${formatQuantity(limit)}` : undefined;
}

function exceeds(amount: Quantity, bound: Quantity): boolean {
  return compareQuantities(amount, bound) > 0;
}
