import { isNodeReady } from '@trireme/rules/nodes';
import { endpointslices, nodes } from '@trireme/schema/resources';
import type { Node, Service } from '@trireme/schema/types/core/v1';
import type { View } from '../controller.ts';

const excludeLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';
/** Cluster Autoscaler adds this taint to a node before it removes the node. */
const toBeDeletedTaint = 'ToBeDeletedByClusterAutoscaler';

/** The nodes that can take the external traffic of the Service, by name. */
export function availableNodes(service: Service, view: View): readonly Node[] {
  const local = service.spec.externalTrafficPolicy === 'Local' ? nodesWithEndpoints(service, view) : undefined;
  return nodesByName(view).filter((node) => isAvailable(node) && (local?.has(node.metadata.name) ?? true));
}

export function nodesByName(view: View): readonly Node[] {
  return [...view.list(nodes)].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

/** True if load balancers may send traffic to the node. */
export function isAvailable(node: Node): boolean {
  return !isExcluded(node) && isNodeReady(node);
}

/** True if the node must get no traffic of load balancers, even while it is ready. */
export function isExcluded({ metadata, spec }: Node): boolean {
  if (metadata.labels?.[excludeLabel] !== undefined || metadata.deletionTimestamp) return true;
  return spec?.taints?.some(({ key }) => key === toBeDeletedTaint) ?? false;
}

function nodesWithEndpoints({ metadata }: Service, view: View): ReadonlySet<string | undefined> {
  const slices = view
    .list(endpointslices, metadata.namespace)
    .filter(({ metadata: { labels } }) => labels?.['kubernetes.io/service-name'] === metadata.name);
  const ready = slices
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready ?? true);
  return new Set(ready.map(({ nodeName }) => nodeName));
}
