import { addResources, parseResources, resourceCount } from '@trireme/api-machinery';
import { isNodeReady } from '@trireme/rules/nodes';
import { isPodTerminal, podRequests } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { NodeChange, NodeRoom } from '../outcome.ts';
import { type ClusterSnapshot, objectsOf } from '../snapshot.ts';

export function nodeChanges(before: ClusterSnapshot, after: ClusterSnapshot): readonly NodeChange[] {
  const [olds, nexts] = [roomsOf(before), roomsOf(after)];
  return [...new Set([...olds.keys(), ...nexts.keys()])]
    .sort()
    .map((name) => ({ name, before: olds.get(name), after: nexts.get(name) }));
}

function roomsOf(snapshot: ClusterSnapshot): ReadonlyMap<string, NodeRoom> {
  const byNode = Map.groupBy(
    objectsOf(snapshot, pods).filter((pod) => !isPodTerminal(pod)),
    ({ spec }) => spec.nodeName,
  );
  return new Map(
    objectsOf(snapshot, nodes).map((node) => [node.metadata.name, roomOf(node, byNode.get(node.metadata.name) ?? [])]),
  );
}

function roomOf({ spec, status }: Node, own: readonly Pod[]): NodeRoom {
  const allocatable = parseResources(status?.allocatable);
  const requested = own.reduce(
    (sum, pod) => addResources(sum, podRequests(pod)),
    parseResources({ pods: `${own.length}` }),
  );
  const free = Object.keys(status?.allocatable ?? {}).map((name) => [
    name,
    resourceCount(allocatable, name) - resourceCount(requested, name),
  ]);
  const ifReady = spec?.unschedulable ? 'cordoned' : 'ready';
  return {
    state: isNodeReady({ status }) ? ifReady : 'down',
    ...(spec?.taints?.some(({ effect }) => effect !== 'PreferNoSchedule') && { isTainted: true }),
    pods: own.length,
    free: Object.fromEntries(free),
  };
}
