import { everything, type LabelSelector, nodeMatchesPod, selectorOf, untoleratedTaint } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { Node, Pod, TopologySpreadConstraint } from '@trireme/schema/types/core/v1';
import type { ObjectReader } from '../../framework/reserved-objects.ts';
import { defaultSelector } from './default-selector.ts';

/** A topology spread constraint with its defaults and a compiled selector. */
export interface Constraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  /** The pods that are spread. */
  readonly selector: LabelSelector;
  readonly honorNodeAffinity: boolean;
  readonly honorTaints: boolean;
}

export const hostnameLabel = 'kubernetes.io/hostname';

/** For pods without own constraints: at most 3 more pods on a node than on another, and 5 in a zone. */
export const systemDefaults: readonly TopologySpreadConstraint[] = [
  { topologyKey: hostnameLabel, maxSkew: 3, whenUnsatisfiable: 'ScheduleAnyway' },
  { topologyKey: 'topology.kubernetes.io/zone', maxSkew: 5, whenUnsatisfiable: 'ScheduleAnyway' },
];

type Kind = TopologySpreadConstraint['whenUnsatisfiable'];

export function hasOwnConstraints({ spec }: Pod): boolean {
  return (spec.topologySpreadConstraints ?? []).length > 0;
}

/** The pod's own constraints of one kind. */
export function constraintsOf(pod: Pod, kind: Kind): readonly Constraint[] {
  return (pod.spec.topologySpreadConstraints ?? [])
    .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === kind)
    .map((constraint) => compile(constraint, selectorWithKeys(pod, constraint)));
}

/** Default constraints of one kind, over the pods that belong to the same Services and the same controller. */
export function withDefaultSelector(
  defaults: readonly TopologySpreadConstraint[],
  kind: Kind,
  pod: Pod,
  objects: ObjectReader,
): readonly Constraint[] {
  const wanted = defaults.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === kind);
  const selector = wanted.length > 0 ? defaultSelector(pod, objects) : everything;
  return selector.empty ? [] : wanted.map((constraint) => compile(constraint, selector));
}

function compile(constraint: TopologySpreadConstraint, selector: LabelSelector): Constraint {
  return {
    topologyKey: constraint.topologyKey,
    maxSkew: constraint.maxSkew,
    minDomains: constraint.minDomains ?? 1,
    selector,
    honorNodeAffinity: constraint.nodeAffinityPolicy !== 'Ignore',
    honorTaints: constraint.nodeTaintsPolicy === 'Honor',
  };
}

function selectorWithKeys({ metadata }: Pod, constraint: TopologySpreadConstraint): LabelSelector {
  const { labelSelector, matchLabelKeys = [] } = constraint;
  if (!labelSelector) return selectorOf(undefined);
  const added = matchLabelKeys.flatMap((key) => {
    const value = getOwn(metadata.labels, key);
    return value === undefined ? [] : [{ key, operator: 'In' as const, values: [value] }];
  });
  const { matchLabels, matchExpressions = [] } = labelSelector;
  return selectorOf({ matchLabels, matchExpressions: [...matchExpressions, ...added] });
}

export function hasAllKeys({ metadata }: Node, constraints: readonly Constraint[]): boolean {
  return constraints.every(({ topologyKey }) => getOwn(metadata.labels, topologyKey) !== undefined);
}

/** True if the pods of the node count for the constraint. */
export function takesPart(pod: Pod, node: Node, { honorNodeAffinity, honorTaints }: Constraint): boolean {
  if (honorNodeAffinity && !nodeMatchesPod(pod, node)) return false;
  return !(honorTaints && untoleratedTaint(pod, node.spec?.taints, ['NoSchedule', 'NoExecute']));
}
