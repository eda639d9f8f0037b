import { replicaOfferAnnotation } from '@trireme/rules/volumes';
import type { Node } from '@trireme/schema/types/core/v1';

/** A new, healthy node with the size, labels and taints of another one, but not the taints for its conditions or its cordon. */
export function nodeLike({ metadata, spec, status }: Node, name: string): Node {
  const oldNames = [metadata.name, metadata.labels?.['kubernetes.io/hostname']];
  const labels = Object.entries(metadata.labels ?? {}).map(([key, value]) => [
    key,
    oldNames.includes(value) ? name : value,
  ]);
  const { capacity, allocatable, nodeInfo, features, runtimeHandlers } = status ?? {};
  const offer = metadata.annotations?.[replicaOfferAnnotation];
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: Object.fromEntries(labels),
      ...(offer && { annotations: { [replicaOfferAnnotation]: offer } }),
    },
    spec: { taints: spec?.taints?.filter(({ key }) => !key.startsWith('node.kubernetes.io/')) },
    status: { capacity, allocatable, nodeInfo, features, runtimeHandlers },
  };
}
