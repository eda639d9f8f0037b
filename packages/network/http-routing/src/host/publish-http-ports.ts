import { isStatus } from '@trireme/api-machinery';
import { equalJson, ipFamilyOf } from '@trireme/base';
import type { ApiClient, InformerFactory } from '@trireme/client';
import { endpointslices, nodes } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { httpService, listenerName, nodePortOf, ownPortsLabels } from '../public-port.ts';
import type { HttpListener } from '../routing.ts';

export interface HttpPortsOptions {
  readonly nodeName: string;
  readonly nodeAddress: string;
}

const sharedLabels = {
  'kubernetes.io/service-name': httpService.name,
  'endpointslice.kubernetes.io/managed-by': 'ingress.trireme',
};

/**
 * Creates, changes or deletes this node's EndpointSlices, so that load balancers know which nodes serve a port. One slice belongs
 * to the shared Service. A controller copies the ports of the other to the Services of Gateways, in whose namespaces no node may write.
 */
export function createHttpPortsPublisher(
  { client, informers }: { readonly client: ApiClient; readonly informers: InformerFactory },
  options: HttpPortsOptions,
): (listeners: readonly HttpListener[]) => Promise<void> {
  const slices = client.resource(endpointslices);
  const publish = async (
    prefix: string,
    labels: Readonly<Record<string, string>>,
    listeners: readonly HttpListener[],
  ) => {
    const target = { namespace: httpService.namespace, name: `${prefix}-${options.nodeName}` };
    const present = await slices.get(target).catch(absentIfNotFound);
    if (listeners.length === 0) {
      if (present) await slices.delete(target).catch(absentIfNotFound);
      return;
    }
    const node = informers.informer(nodes).lister.get(options.nodeName);
    const wanted = httpSlice({ ...target, labels }, listeners, options, node);
    if (!present) await slices.create(wanted);
    else if (!equalJson(factsOf(present), factsOf(wanted))) {
      const { resourceVersion } = present.metadata;
      await slices.update({ ...wanted, metadata: { ...wanted.metadata, resourceVersion } });
    }
  };
  return async (listeners) => {
    const { own = [], shared = [] } = Object.groupBy(listeners, (each) => (each.gatewayUid ? 'own' : 'shared'));
    await Promise.all([
      publish(httpService.name, sharedLabels, shared),
      publish('trireme-gateways', ownPortsLabels, own),
    ]);
  };
}

function factsOf({ metadata, endpoints, ports }: EndpointSlice): unknown {
  return [metadata.labels, metadata.ownerReferences, endpoints, ports];
}

function absentIfNotFound(error: unknown): undefined {
  if (!isStatus(error, 'NotFound')) throw error;
}

function httpSlice(
  metadata: EndpointSlice['metadata'],
  listeners: readonly HttpListener[],
  { nodeName, nodeAddress }: HttpPortsOptions,
  node: Node | undefined,
): EndpointSlice {
  const { uid } = node?.metadata ?? {};
  const owner = uid ? { ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: nodeName, uid }] } : {};
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { ...metadata, ...owner },
    addressType: ipFamilyOf(nodeAddress),
    endpoints: [{ addresses: [nodeAddress], conditions: { ready: true, serving: true, terminating: false }, nodeName }],
    ports: listeners.map((listener) => ({
      name: listenerName(listener),
      port: listener.nodePort ?? nodePortOf(listener.port),
      protocol: listener.stream?.protocol ?? 'TCP',
    })),
  };
}
