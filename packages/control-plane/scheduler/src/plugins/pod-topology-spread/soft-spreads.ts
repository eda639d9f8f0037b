import { getOwn } from '@trireme/base';
import type { Pod, TopologySpreadConstraint } from '@trireme/schema/types/core/v1';
import type { NodeInfo } from '../../framework/node-info.ts';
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
import { countByDomain, countByNode, type SpreadPods } from './count-pods.ts';

/** A soft constraint with the number of matching pods in each domain. */
interface SoftSpread {
  readonly constraint: Constraint;
  /** By the value of the label, or by the name of the node for the hostname. */
  readonly read: () => SpreadPods;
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
  const isMember = ({ node }: NodeInfo): boolean => !needsAllKeys || hasAllKeys(node, constraints);
  const members = constraints.length > 0 ? suitable.filter(isMember) : [];
  const spreads = constraints.map((constraint) => {
    const read = isPerNode(constraint)
      ? countByNode(pod, constraint, snapshot)
      : countByDomain(pod, constraint, needsAllKeys ? constraints : [], snapshot);
    const domains = isPerNode(constraint)
      ? members.length
      : new Set(members.map((node) => domainOf(node, constraint))).size;
    return { constraint, read, weight: Math.log(domains + 2) };
  });
  return { spreads, needsAllKeys };
}

/** Lower is better; undefined for a node that lacks a label. */
export function crowdingOf(info: NodeInfo, { spreads, needsAllKeys }: SoftSpreads): number | undefined {
  let score = 0;
  for (const { constraint, read, weight } of spreads) {
    if (getOwn(info.node.metadata.labels, constraint.topologyKey) === undefined) {
      if (needsAllKeys) return undefined;
      continue;
    }
    score += (read().byDomain.get(domainOf(info, constraint))?.pods ?? 0) * weight + (constraint.maxSkew - 1);
  }
  return Math.round(score);
}

const isPerNode = ({ topologyKey }: Constraint): boolean => topologyKey === hostnameLabel;

function domainOf({ name, node }: NodeInfo, constraint: Constraint): string {
  return isPerNode(constraint) ? name : (getOwn(node.metadata.labels, constraint.topologyKey) ?? '');
}
