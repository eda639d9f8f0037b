import { getOwn } from '@trireme/base';
import type { Pod, TopologySpreadConstraint } from '@trireme/schema/types/core/v1';
import type { NodeInfo } from '../../framework/node-info.ts';
import { addCount } from '../../framework/node-sum.ts';
import type { Snapshot } from '../../framework/snapshot.ts';
import {
  type Constraint,
  constraintsOf,
  hasAllKeys,
  hasOwnConstraints,
  takesPart,
  withDefaultSelector,
} from './constraints.ts';
import { countByDomain, isSpread } from './count-pods.ts';

/** A hard constraint with the present number of matching pods in each domain. */
export interface HardSpread {
  readonly constraint: Constraint;
  podsIn(domain: string): number;
  /** For each number of pods, the number of domains that have so many. */
  readonly domainsByPods: ReadonlyMap<number, number>;
  /** The number in the emptiest domain, 0 while there are fewer domains than the constraint asks for. */
  readonly least: number;
  /** 1 if the pod itself will count in its domain. */
  readonly self: number;
}

export function hardSpreadsOf(
  pod: Pod,
  snapshot: Snapshot,
  defaults: readonly TopologySpreadConstraint[] = [],
): readonly HardSpread[] {
  const own = constraintsOf(pod, 'DoNotSchedule');
  const constraints = hasOwnConstraints(pod)
    ? own
    : withDefaultSelector(defaults, 'DoNotSchedule', pod, snapshot.objects);
  return constraints.map((constraint) => {
    const read = countByDomain(pod, constraint, constraints, snapshot);
    const podsIn = (domain: string): number => read().byDomain.get(domain)?.pods ?? 0;
    const domainsByPods = new Map(read().domainsByPods);
    const self = Number(constraint.selector.matches(pod.metadata.labels));
    return { constraint, podsIn, domainsByPods, self, least: leastOf(domainsByPods, constraint) };
  });
}

/** The same spreads after `other` was put on the node (1) or removed from it (-1). */
export function withPodChange(
  pod: Pod,
  spreads: readonly HardSpread[],
  other: Pod,
  node: NodeInfo,
  change: 1 | -1,
): readonly HardSpread[] {
  if (spreads.length === 0) return spreads;
  const constraints = spreads.map(({ constraint }) => constraint);
  return spreads.map((spread) => {
    const { constraint } = spread;
    const isCounted =
      isSpread(other, pod.metadata.namespace, constraint) &&
      hasAllKeys(node.node, constraints) &&
      takesPart(pod, node.node, constraint);
    if (!isCounted) return spread;
    const changed = getOwn(node.node.metadata.labels, constraint.topologyKey) ?? '';
    const before = spread.podsIn(changed);
    const podsIn = (domain: string): number => (domain === changed ? before + change : spread.podsIn(domain));
    const domainsByPods = new Map(spread.domainsByPods);
    addCount(domainsByPods, before, -1);
    addCount(domainsByPods, before + change, 1);
    return { ...spread, podsIn, domainsByPods, least: leastOf(domainsByPods, constraint) };
  });
}

function leastOf(domainsByPods: ReadonlyMap<number, number>, { minDomains }: Constraint): number {
  const domains = [...domainsByPods.values()].reduce((sum, count) => sum + count, 0);
  return domains < minDomains ? 0 : Math.min(...domainsByPods.keys());
}
