import { addResources, parseResources, resourceCount } from '@trireme/api-machinery';
import { isNodeReady } from '@trireme/rules/nodes';
import { isPodTerminal, podRequests } from '@trireme/rules/pods';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import {
  configmaps,
  cronjobs,
  daemonsets,
  deployments,
  endpointslices,
  events,
  ingresses,
  jobs,
  namespaces,
  networkpolicies,
  nodes,
  pods,
  replicasets,
  replicationcontrollers,
  secrets,
  services,
  statefulsets,
} from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { keyUses, managedKeys } from '../key-uses.ts';
import type { Difference, NodeChange, NodeRoom, Obstacle } from '../outcome.ts';
import type { ClusterSnapshot } from '../snapshot.ts';
import { objectsOf } from '../snapshot.ts';
import { connectionChanges } from '../traffic/connection-changes.ts';
import { routeChanges } from '../traffic/route-changes.ts';
import { endpointChanges, servedPorts } from '../traffic/service-ports.ts';
import { indexCluster, labelOf } from './cluster-index.ts';
import { podChanges } from './pod-changes.ts';
import { workloadChanges } from './workload-changes.ts';

/** The resources that `differenceOf` reads, beside the routes of the Gateway API. Events only add reasons. */
export const comparedResources: readonly ResourceRef<ApiObject>[] = [
  pods,
  nodes,
  deployments,
  replicasets,
  replicationcontrollers,
  statefulsets,
  daemonsets,
  jobs,
  cronjobs,
  events,
  namespaces,
  services,
  endpointslices,
  ingresses,
  networkpolicies,
  configmaps,
  secrets,
];

/** Compares two snapshots of one cluster. */
export function differenceOf(before: ClusterSnapshot, after: ClusterSnapshot): Difference {
  const [oldPorts, nextPorts] = [servedPorts(before), servedPorts(after)];
  return {
    ...podChanges(before, after),
    workloads: workloadChanges(before, after),
    nodes: nodeChanges(before, after),
    endpoints: endpointChanges(oldPorts, nextPorts),
    routes: routeChanges([before, oldPorts], [after, nextPorts]),
    connections: connectionChanges([before, oldPorts], [after, nextPorts]),
    missingKeys: newlyMissingKeys(before, after),
  };
}

/** Keys that a workload needs and that are missing only afterwards. A pod that runs already fails at its next start. */
function newlyMissingKeys(before: ClusterSnapshot, after: ClusterSnapshot): readonly Obstacle[] {
  const known = missingKeys(before);
  return [...missingKeys(after)].flatMap(([id, obstacle]) => (known.has(id) ? [] : obstacle));
}

function missingKeys(snapshot: ClusterSnapshot): ReadonlyMap<string, Obstacle> {
  const { workloadOf } = indexCluster(snapshot);
  const keysOf = new Map<string, readonly string[] | undefined>([
    ...objectsOf(snapshot, configmaps).map(
      (each) => [labelOf(each), Object.keys({ ...each.data, ...each.binaryData })] as const,
    ),
    ...objectsOf(snapshot, secrets).map(
      (each) => [labelOf(each), each.data ? Object.keys(each.data) : managedKeys(each)] as const,
    ),
  ]);
  const active = objectsOf(snapshot, pods).filter((pod) => !isPodTerminal(pod));
  const users = new Map<string, ApiObject & { readonly spec?: unknown }>(
    // Pods of one workload differ only by their template.
    [...active, ...objectsOf(snapshot, cronjobs)].map((each) => {
      const { labels, ownerReferences } = each.metadata;
      return [`${ownerReferences?.[0]?.uid ?? labelOf(each)} ${labels?.['controller-revision-hash']}`, each];
    }),
  );
  const found = new Map<string, Obstacle>();
  for (const user of users.values()) {
    for (const { kind, name, keys, isOptional } of keyUses(user.spec)) {
      const present = keysOf.get(labelOf({ kind, metadata: { name, namespace: user.metadata.namespace } }));
      for (const key of present && !isOptional ? keys.filter((each) => !present.includes(each)) : []) {
        const obstacle = { object: workloadOf(user), reason: `${kind} ${name} has no key ${key}` };
        found.set(`${obstacle.object} ${obstacle.reason}`, obstacle);
      }
    }
  }
  return found;
}

function nodeChanges(before: ClusterSnapshot, after: ClusterSnapshot): readonly NodeChange[] {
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
