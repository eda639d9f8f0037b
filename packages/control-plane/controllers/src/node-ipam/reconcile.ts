import { type Cidr, cidrsOverlap, formatCidr, parseCidr } from '@trireme/base';
import { describeFullPodRanges, fullPodRangesAnnotation, fullPodRangesRemedy } from '@trireme/rules/nodes';
import { nodes } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { eventAction, unchangedTargetOf } from '../actions.ts';
import { type Action, type Controller, type Plan, type View, watchOf } from '../controller.ts';

export interface NodeIpamOptions {
  /** A node gets one block of each address family, from the first range that has room. */
  readonly clusterCidrs: readonly string[];
  /** Ranges that nodes must not receive, such as the one of Services. */
  readonly reservedCidrs?: readonly string[] | undefined;
}

/** One key for all nodes, so that two nodes never receive the same block. */
const allKey = 'all';
const retryMs = 30_000;

/** Assigns each node a block of pod addresses from the cluster's ranges. */
export function createNodeIpamController(options: NodeIpamOptions): Controller {
  const { reservedCidrs = [] } = options;
  const reserved = reservedCidrs.map(parseCidr);
  const families = [...Map.groupBy(options.clusterCidrs.map(parseCidr), ({ bits }) => bits).values()];
  // A deleted node frees its block.
  const matters = (node: Node, view: View): boolean =>
    cidrsOf(node).length === 0 || !view.get(nodes, node.metadata.name);
  return {
    name: 'node-ipam',
    reads: [nodes],
    watches: [watchOf(nodes, (node, view) => (matters(node, view) ? [allKey] : []))],
    reconcile: (_, view) => allocate(families, reserved, view),
  };
}

function allocate(families: readonly (readonly Cidr[])[], reserved: readonly Cidr[], view: View): Plan {
  const all = view.list(nodes);
  const waiting = all.filter((node) => cidrsOf(node).length === 0 && !node.metadata.deletionTimestamp);
  if (waiting.length === 0) return { actions: [] };
  const taken = [...reserved, ...all.flatMap(cidrsOf).map(parseCidr)];
  const actions: Action[] = [];
  for (const [at, node] of waiting.entries()) {
    const blocks = families.map(
      (ranges) => ranges.flatMap((range) => firstFree(range, range.bits === 32 ? 24 : 64, taken) ?? [])[0],
    );
    const full = families.flatMap((ranges, family) => (blocks[family] ? [] : ranges.map(formatCidr))).join();
    if (full)
      return {
        actions: [...actions, ...waiting.slice(at).flatMap((each) => refuse(each, full))],
        requeueAfterMs: retryMs,
      };
    const found = blocks.filter((block) => block !== undefined);
    taken.push(...found);
    actions.push(assign(node, found.map(formatCidr)));
  }
  return { actions };
}

const markOf = ({ metadata }: Node): string | undefined => metadata.annotations?.[fullPodRangesAnnotation];
const marking = (ranges: string | null) => ({ metadata: { annotations: { [fullPodRangesAnnotation]: ranges } } });

/** The annotation is for the agent, which may not read events. */
function refuse(node: Node, ranges: string): readonly Action[] {
  if (markOf(node) !== ranges)
    return [{ type: 'patch', ref: nodes, target: unchangedTargetOf(node), patch: marking(ranges) }];
  const text = `Node ${node.metadata.name} status is now: CIDRNotAvailable, because ${describeFullPodRanges(ranges)}. ${fullPodRangesRemedy}`;
  return [eventAction(node, 'Warning', 'CIDRNotAvailable', text)];
}

function cidrsOf({ spec }: Node): readonly string[] {
  if (spec?.podCIDRs && spec.podCIDRs.length > 0) return spec.podCIDRs;
  return spec?.podCIDR ? [spec.podCIDR] : [];
}

function assign(node: Node, podCIDRs: readonly string[]): Action {
  const patch = { ...(markOf(node) !== undefined && marking(null)), spec: { podCIDR: podCIDRs[0] ?? '', podCIDRs } };
  return { type: 'patch', ref: nodes, target: unchangedTargetOf(node), patch };
}

/** The first block of this size in `range` that overlaps no taken block, or undefined. */
export function firstFree(range: Cidr, prefix: number, taken: readonly Cidr[]): Cidr | undefined {
  const step = 1n << BigInt(range.bits - prefix);
  const end = range.base + (1n << BigInt(range.bits - range.prefix));
  // One pass over the sorted blocks, which stays fast with thousands of nodes.
  const relevant = taken.filter((each) => cidrsOverlap(each, range)).toSorted((a, b) => (a.base < b.base ? -1 : 1));
  let base = range.base;
  for (const each of relevant) {
    if (base + step <= each.base) break;
    const after = each.base + (1n << BigInt(each.bits - each.prefix));
    if (after > base) base = ((after - range.base + step - 1n) / step) * step + range.base;
  }
  return base + step <= end ? { base, prefix, bits: range.bits } : undefined;
}
