import { controllerOf, fnv32a, newControllerRef } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';
import { httpPortName, type RoutingView } from '@trireme/http-routing';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { Gateway, Listener } from '../kinds/gateway.ts';
import { gatewayGroup, gateways } from '../kinds/resources.ts';
import { portText, transportOf } from '../protocols.ts';

/** 'NodePort' is for clusters whose load balancer has only the addresses of the nodes. */
export type OwnServiceType = 'LoadBalancer' | 'NodePort';

const maxLabelLength = 63;

/** 'shop-trireme'. A hash keeps names distinct that must change to be those of Services. */
export function ownServiceName({ metadata: { name } }: Gateway): string {
  if (/^[a-z][-a-z0-9]{0,54}$/.test(name)) return `${name}-trireme`;
  return `gateway-${name.replaceAll('.', '-').slice(0, 36)}-${fnv32a(utf8(name)).toString(16)}-trireme`;
}

/** The Service that the controller has created for a Gateway. */
export function ownServiceOf(view: RoutingView, gateway: Gateway): Service | undefined {
  const found = view.get(services, ownServiceName(gateway), gateway.metadata.namespace);
  return found && controllerOf(found)?.uid === gateway.metadata.uid ? found : undefined;
}

export function requestedAddresses({ spec }: Gateway): readonly string[] {
  return (spec.addresses ?? []).flatMap(({ type, value }) => (type === 'IPAddress' && value) || []);
}

/** The Service in front of these listeners of a Gateway. */
export function wantedService(gateway: Gateway, listeners: readonly Listener[], type: OwnServiceType): Service {
  const { name, namespace } = gateway.metadata;
  const { labels, annotations } = gateway.spec.infrastructure ?? {};
  const [address] = requestedAddresses(gateway);
  const ports = [...new Map(listeners.map((listener) => [portText(listener), listener])).values()];
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: ownServiceName(gateway),
      namespace,
      labels: {
        ...labels,
        'app.kubernetes.io/managed-by': 'trireme',
        ...(name.length <= maxLabelLength && { [`${gatewayGroup}/gateway-name`]: name }),
      },
      ...(annotations && { annotations }),
      ownerReferences: [{ ...newControllerRef(gateway, gateways), blockOwnerDeletion: false }],
    },
    spec: {
      type,
      // Keeps the addresses of clients.
      externalTrafficPolicy: 'Local',
      ...(type === 'LoadBalancer' && address && { loadBalancerIP: address }),
      ports: ports.map((listener) => {
        const protocol = transportOf(listener);
        return { name: httpPortName(listener.port, protocol), port: listener.port, protocol };
      }),
    },
  };
}
