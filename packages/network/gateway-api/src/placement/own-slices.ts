import { fnv32a } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';
import { httpService, ownPortsLabels, type RoutingView } from '@trireme/http-routing';
import { endpointslices } from '@trireme/schema/resources';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import type { Gateway } from '../kinds/gateway.ts';
import { ownServiceName } from './own-service.ts';

/** True for the slice in which a node lists the ports that it serves for Gateways. */
export function isSliceOfNode({ metadata }: EndpointSlice): boolean {
  const hasLabels = Object.entries(ownPortsLabels).every(([key, value]) => metadata.labels?.[key] === value);
  return hasLabels && metadata.namespace === httpService.namespace;
}

/** The EndpointSlices of a Gateway's own Service, without their owner: one for each node that serves some of its ports. */
export function ownSlicesOf(view: RoutingView, gateway: Gateway): readonly EndpointSlice[] {
  const { uid, namespace } = gateway.metadata;
  const prefix = `${uid}-`;
  const service = ownServiceName(gateway);
  const labels = {
    'kubernetes.io/service-name': service,
    'endpointslice.kubernetes.io/managed-by': 'gateway-controller.trireme',
  };
  return view
    .list(endpointslices, httpService.namespace)
    .filter(isSliceOfNode)
    .flatMap((slice) => {
      const ports = (slice.ports ?? []).flatMap((port) =>
        port.name?.startsWith(prefix) ? [{ ...port, name: port.name.slice(prefix.length) }] : [],
      );
      // The uid keeps the name apart from those of an earlier Gateway.
      const name = `${service}-${fnv32a(utf8(`${uid} ${slice.metadata.name}`)).toString(16)}`;
      return ports.length > 0 ? [{ ...slice, metadata: { name, namespace, labels }, ports }] : [];
    })
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}
