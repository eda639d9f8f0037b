import { getOwn } from '@trireme/base';
import type { Pod, TopologySpreadConstraint } from '@trireme/schema/types/core/v1';
import type { NodeInfo } from '../../framework/node-info.ts';
import { defineNodeSum } from '../../framework/node-sum.ts';
import type { Snapshot } from '../../framework/snapshot.ts';
import {
  type Constraint,
  constraintsOf,
  hasAllKeys,
  hasOwnConstraints,
  hostnameLabel,
  systemDefaults,
  withDefaultSelector,
} from './constraints.ts';
import { countByDomain, countByNode, keyOf } from './count-pods.ts';

/** A soft constraint with the number of matching pods in each domain. */
interface SoftSpread {
  readonly constraint: Constraint;
  /** Undefined for a node without the label. */
  readonly podsAround: (node: NodeInfo) => number | undefined;
  /** Grows with the number of domains, so that a constraint over many nodes is comparable with one over few zones. */
  readonly weight: number;
}

export interface SoftSpreads {
  readonly spreads: readonly SoftSpread[];
  /** Nodes without one of the labels have the lowest score. Not so for the default constraints: few clusters have zones. */
  readonly needsAllKeys: boolean;
}

export function softSpreadsOf(
  pod: Pod,
  suitable: readonly NodeInfo[],
  snapshot: Snapshot,
  defaults: readonly TopologySpreadConstraint[] = [],
): SoftSpreads {
  const needsAllKeys = hasOwnConstraints(pod) || defaults.length > 0;
  const constraints = hasOwnConstraints(pod)
    ? constraintsOf(pod, 'ScheduleAnyway')
    : withDefaultSelector(needsAllKeys ? defaults : systemDefaults, 'ScheduleAnyway', pod, snapshot.objects);
  const members =
    needsAllKeys && constraints.length > 0 ? suitable.filter(({ node }) => hasAllKeys(node, constraints)) : suitable;
  const spreads = constraints.map((constraint): SoftSpread => {
    const domainOf = ({ node }: NodeInfo): string | undefined => getOwn(node.metadata.labels, constraint.topologyKey);
    // To read the labels of each node takes longer than all other scores, and usually all nodes have this one, or none.
    const labelled = sumLabelled(snapshot, constraint.topologyKey, (sum, node, sign) => {
      if (domainOf(node) !== undefined) sum.nodes += sign;
    })().nodes;
    if (labelled === 0) return { constraint, podsAround: () => undefined, weight: 0 };
    if (constraint.topologyKey === hostnameLabel) {
      const read = countByNode(pod, constraint, snapshot);
      const podsAround = (node: NodeInfo) =>
        labelled === snapshot.nodes.length || domainOf(node) !== undefined ? (read().get(node.name) ?? 0) : undefined;
      return { constraint, podsAround, weight: Math.log(members.length + 2) };
    }
    const read = countByDomain(pod, constraint, needsAllKeys ? constraints : [], snapshot);
    const podsAround = (node: NodeInfo) => {
      const domain = domainOf(node);
      return domain === undefined ? undefined : (read().byDomain.get(domain)?.pods ?? 0);
    };
    return { constraint, podsAround, weight: Math.log(new Set(members.map((node) => domainOf(node) ?? '')).size + 2) };
  });
  return { spreads, needsAllKeys };
}

const sumLabelled = defineNodeSum(() => ({ nodes: 0 }));

/** Undefined if the crowding of a node depends on other nodes, as it does in a zone. */
export function crowdingKey(pod: Pod, { spreads, needsAllKeys }: SoftSpreads): string | undefined {
  if (spreads.some(({ constraint, weight }) => weight > 0 && constraint.topologyKey !== hostnameLabel))
    return undefined;
  return spreads
    .map(({ constraint, weight }) => keyOf(pod, constraint, [weight, constraint.maxSkew, needsAllKeys]))
    .join();
}

/** Lower is better; undefined for a node that lacks a label. */
export function crowdingOf(info: NodeInfo, { spreads, needsAllKeys }: SoftSpreads): number | undefined {
  let score = 0;
  for (const { constraint, podsAround, weight } of spreads) {
    const pods = podsAround(info);
    if (pods === undefined) {
      if (needsAllKeys) return undefined;
      continue;
    }
    score += pods * weight + (constraint.maxSkew - 1);
  }
  return Math.round(score);
}
