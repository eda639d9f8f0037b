import { getOwn } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import { selectorKey } from '../../framework/affinity-term.ts';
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
  return count(pod, constraint, snapshot, key, ({ node }) =>
    hasAllKeys(node, required) && takesPart(pod, node, constraint)
      ? getOwn(node.metadata.labels, topologyKey)
      : undefined,
  );
}

/** Each node is a domain under its name. */
export function countByNode(pod: Pod, constraint: Constraint, snapshot: Snapshot): () => SpreadPods {
  return count(pod, constraint, snapshot, [], ({ name }) => name);
}

/** `domainKey` has everything besides the node that `domainOf` depends on. */
function count(
  { metadata: { namespace } }: Pod,
  constraint: Constraint,
  snapshot: Snapshot,
  domainKey: readonly unknown[],
  domainOf: (node: NodeInfo) => string | undefined,
): () => SpreadPods {
  const key = JSON.stringify([namespace, selectorKey(constraint.selector), domainKey]);
  return sumPods(snapshot, key, ({ byDomain, domainsByPods }, node, sign) => {
    const domain = domainOf(node);
    if (domain === undefined) return;
    const before = byDomain.get(domain);
    const nodes = (before?.nodes ?? 0) + sign;
    const pods = (before?.pods ?? 0) + sign * node.pods.filter((pod) => isSpread(pod, namespace, constraint)).length;
    if (before) addCount(domainsByPods, before.pods, -1);
    if (nodes === 0) byDomain.delete(domain);
    else {
      byDomain.set(domain, { nodes, pods });
      addCount(domainsByPods, pods, 1);
    }
  });
}

/** Pods that are being deleted do not count. */
export function isSpread({ metadata }: Pod, namespace: string | undefined, { selector }: Constraint): boolean {
  return metadata.namespace === namespace && !metadata.deletionTimestamp && selector.matches(metadata.labels);
}
