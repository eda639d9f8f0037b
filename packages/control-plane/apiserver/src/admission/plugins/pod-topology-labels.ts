import { withLabels } from '@trireme/api-machinery';
import { nodes, pods } from '@trireme/schema/resources';
import type { Binding, Pod } from '@trireme/schema/types/core/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../admission.ts';
import { writesOf } from '../admission.ts';

const topologyLabels = ['topology.kubernetes.io/zone', 'topology.kubernetes.io/region'];
const createsPod = writesOf(pods, 'CREATE');
const isBinding = ({ objectKind }: AdmissionRequest): boolean => objectKind?.kind === 'Binding';

/**
 * Copies the labels for zone and region from a node to the pods that are assigned to it, so that containers can read them. A pod
 * gets the labels of its Binding.
 */
export function podTopologyLabels(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'PodTopologyLabels',
    handles: (request) => createsPod(request) || isBinding(request),
    async mutate(request) {
      const { object } = request;
      const nodeName = isBinding(request) ? (object as Partial<Binding>).target?.name : (object as Pod).spec.nodeName;
      const labels = nodeName ? store.cached(nodes, undefined, nodeName)?.object.metadata.labels : undefined;
      const copied = Object.entries(labels ?? {}).filter(([name]) => topologyLabels.includes(name));
      return withLabels(object, Object.fromEntries(copied));
    },
  };
}
