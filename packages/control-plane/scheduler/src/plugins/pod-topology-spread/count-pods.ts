import { requiredLabels } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import { selectorKey } from '../../framework/affinity-term.ts';
import { labelFilterOf, mayContain } from '../../framework/label-filter.ts';
import type { NodeInfo } from '../../framework/node-info.ts';
import { addCount, defineNodeSum } from '../../framework/node-sum.ts';
import type { Snapshot } from '../../framework/snapshot.ts';
import { type Constraint, hasAllKeys, takesPart } from './constraints.ts';

/** The pods that a constraint spreads together with a new pod. */
export interface SpreadPods {
  readonly byDomain: Map<string, { readonly nodes: number; readonly pods: number }>;
  /** For each number of pods, the number of domains that have so many. It shows the emptiest domain without a search. */
  readonly domainsByPods: Map<number, number>;
}

const sumPods = defineNodeSum((): SpreadPods => ({ byDomain: new Map(), domainsByPods: new Map() }));

/** Counts on the nodes that take part in the constraint and have the labels of all of `required`. */
export function countByDomain(
  pod: Pod,
  constraint: Constraint,
  required: readonly Constraint[],
  snapshot: Snapshot,
): () => SpreadPods {
  const { topologyKey, honorNodeAffinity, honorTaints } = constraint;
  const { nodeSelector, affinity, tolerations } = pod.spec;
  const key = [
    topologyKey,
    required.map((each) => each.topologyKey),
    honorNodeAffinity && [nodeSelector, affinity?.nodeAffinity],
    honorTaints && [tolerations],
  ];
  const podsOn = counterOf(pod, constraint);
  return sumPods(snapshot, keyOf(pod, constraint, key), ({ byDomain, domainsByPods }, info, sign) => {
    const { node } = info;
    const domain = getOwn(node.metadata.labels, topologyKey);
    if (domain === undefined || !hasAllKeys(node, required) || !takesPart(pod, node, constraint)) return;
    const before = byDomain.get(domain);
    const nodes = (before?.nodes ?? 0) + sign;
    const pods = (before?.pods ?? 0) + sign * podsOn(info);
    if (before) addCount(domainsByPods, before.pods, -1);
    if (nodes === 0) byDomain.delete(domain);
    else {
      byDomain.set(domain, { nodes, pods });
      addCount(domainsByPods, pods, 1);
    }
  });
}

const sumByNode = defineNodeSum(() => new Map<string, number>());

/** By the name of the node. Nodes without such pods are absent. */
export function countByNode(pod: Pod, constraint: Constraint, snapshot: Snapshot): () => ReadonlyMap<string, number> {
  const podsOn = counterOf(pod, constraint);
  return sumByNode(snapshot, keyOf(pod, constraint, []), (counts, node, sign) => {
    const count = podsOn(node);
    if (count > 0) addCount(counts, node.name, sign * count);
  });
}

export function keyOf({ metadata }: Pod, { selector }: Constraint, domainKey: readonly unknown[]): string {
  return JSON.stringify([metadata.namespace, selectorKey(selector), domainKey]);
}

/** The first pod of each workload counts on all nodes, so most must be ruled out without a look at their pods. */
function counterOf({ metadata: { namespace } }: Pod, constraint: Constraint): (node: NodeInfo) => number {
  const wanted = labelFilterOf(requiredLabels(constraint.selector));
  return ({ pods, podLabels = wanted }) =>
    mayContain(podLabels, wanted) ? pods.filter((pod) => isSpread(pod, namespace, constraint)).length : 0;
}

/** Pods that are being deleted do not count. */
export function isSpread({ metadata }: Pod, namespace: string | undefined, { selector }: Constraint): boolean {
  return metadata.namespace === namespace && !metadata.deletionTimestamp && selector.matches(metadata.labels);
}
