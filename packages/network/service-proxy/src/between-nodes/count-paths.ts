import type { Node } from '@trireme/schema/types/core/v1';
import { type NodePath, pathBetween, peersOf, routedNodes } from './node-paths.ts';

/** How many pod ranges of other nodes a node reaches on each path. `wireguard` is absent for 0. */
export type PathCounts = Readonly<Record<Exclude<NodePath, 'wireguard'>, number> & { wireguard?: number }>;

/** By node name, for the nodes that have published their link. */
export function countPaths(nodes: readonly Node[]): ReadonlyMap<string, PathCounts> {
  const byNode = new Map<string, PathCounts>();
  for (const family of ['ip', 'ip6'] as const) {
    const all = routedNodes(nodes, family);
    for (const node of all.filter(({ link }) => link)) {
      let counts = byNode.get(node.name) ?? { direct: 0, vxlan: 0, off: 0 };
      for (const path of peersOf(node, all).map((peer) => pathBetween(node, peer)))
        counts = { ...counts, [path]: (counts[path] ?? 0) + 1 };
      byNode.set(node.name, counts);
    }
  }
  return byNode;
}
