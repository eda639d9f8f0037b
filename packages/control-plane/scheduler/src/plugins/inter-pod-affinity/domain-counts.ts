import { getOwn } from '@trireme/base';
import type { NodeInfo } from '../../framework/node-info.ts';
import { addCount } from '../../framework/node-sum.ts';

/** Numbers of pods by topology domain: by the value that their nodes have in the label `topologyKey`. Immutable. */
export interface DomainCounts {
  readonly topologyKey: string;
  /** In all domains. */
  readonly total: number;
  inDomain(domain: string): number;
}

/** The same numbers as a part of a sum over nodes. */
export interface DomainSum {
  total: number;
  readonly byDomain: Map<string, number>;
}

export const emptyDomainSum = (): DomainSum => ({ total: 0, byDomain: new Map() });

export function addToDomain(sum: DomainSum, domain: string, amount: number): void {
  sum.total += amount;
  addCount(sum.byDomain, domain, amount);
}

export function domainCounts(topologyKey: string, read: () => DomainSum | undefined = () => undefined): DomainCounts {
  return { topologyKey, total: read()?.total ?? 0, inDomain: (domain) => read()?.byDomain.get(domain) ?? 0 };
}

export function domainOf({ node }: NodeInfo, topologyKey: string): string | undefined {
  return getOwn(node.metadata.labels, topologyKey);
}

/** The pods in the node's domain; 0 if the node lacks the label. */
export function countAround(counts: DomainCounts, node: NodeInfo): number {
  const domain = domainOf(node, counts.topologyKey);
  return domain === undefined ? 0 : counts.inDomain(domain);
}

/** With one pod more or less on the node. */
export function withCountChange(counts: DomainCounts, node: NodeInfo, change: 1 | -1): DomainCounts {
  const { topologyKey, total } = counts;
  const changed = domainOf(node, topologyKey);
  if (changed === undefined) return counts;
  const count = counts.inDomain(changed) + change;
  return {
    topologyKey,
    total: total + change,
    inDomain: (domain) => (domain === changed ? count : counts.inDomain(domain)),
  };
}
