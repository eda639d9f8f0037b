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
import type { Difference } from '../outcome.ts';
import type { ClusterSnapshot } from '../snapshot.ts';
import { connectionChanges } from '../traffic/connection-changes.ts';
import { routeChanges } from '../traffic/route-changes.ts';
import { endpointChanges, servedPorts } from '../traffic/service-ports.ts';
import { newlyMissingKeys } from './missing-keys.ts';
import { nodeChanges } from './node-changes.ts';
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
