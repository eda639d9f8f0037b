import { equalJson } from '@trireme/base';
import { httpService, publicPortNamed } from '@trireme/http-routing';
import { endpointslices, services } from '@trireme/schema/resources';
import type { Service, ServicePort } from '@trireme/schema/types/core/v1';
import { createAction, deleteAction, updateAction } from '../actions.ts';
import { nothing, type Plan, type View } from '../controller.ts';

/**
 * Keeps the Service in front of the data paths, with all ports that nodes serve. It exists only while a node serves HTTP, so that
 * other Services can have the ports of the nodes in a cluster without Ingress.
 */
export function reconcileHttpService(view: View): Plan {
  const { name, namespace } = httpService;
  const present = view.get(services, name, namespace);
  const ports = servedPorts(view);
  if (ports.length === 0) {
    return present ? { actions: [deleteAction(services, present)] } : nothing;
  }
  if (!present) return { actions: [createAction(services, serviceOf(ports), { ignoreExists: true })] };
  const presentPorts = present.spec?.ports ?? [];
  const same = presentPorts.map(({ name, port, targetPort, protocol }) => ({ name, port, targetPort, protocol }));
  if (equalJson(same, ports)) return nothing;
  // A port keeps its node port, which other load balancers may know.
  const kept = ports.map((port) => ({ ...presentPorts.find((each) => each.name === port.name), ...port }));
  return { actions: [updateAction(services, { ...present, spec: { ...present.spec, ports: kept } })] };
}

function servedPorts(view: View): readonly ServicePort[] {
  const slices = view
    .list(endpointslices, httpService.namespace)
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === httpService.name);
  const served = slices
    .flatMap(({ ports = [] }) => ports)
    .map(({ name = '', port: targetPort, protocol = 'TCP' }) => ({
      name,
      port: publicPortNamed(name),
      targetPort,
      protocol,
    }))
    .filter(({ port }) => port > 0);
  const distinct = new Map(served.map((each) => [each.name, each]));
  return [...distinct.values()].sort((a, b) => a.port - b.port || (a.protocol < b.protocol ? -1 : 1));
}

function serviceOf(ports: readonly ServicePort[]): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...httpService, labels: { 'app.kubernetes.io/managed-by': 'trireme' } },
    // Keeps the addresses of clients, which endpoints see in X-Forwarded-For.
    spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local', ports },
  };
}
