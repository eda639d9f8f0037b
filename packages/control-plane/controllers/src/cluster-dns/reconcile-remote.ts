import { compareText, equalJson } from '@trireme/base';
import { isNodeReady } from '@trireme/rules/nodes';
import { endpointslices, nodes, services } from '@trireme/schema/resources';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { createAction, deleteAction, updateAction } from '../actions.ts';
import { type Controller, nothing, type Plan, type View, watchFacts, watchOf } from '../controller.ts';

const namespace = 'kube-system';
const name = 'trireme-dns-remote';
const serviceLabel = 'kubernetes.io/service-name';
const maxServers = 10;

/**
 * Lends the DNS servers of ready agents to the nodes of other kubelets, through a Service that the user creates. kube-dns cannot do
 * that, because it keeps each query on its node.
 */
export function createRemoteDnsController(): Controller {
  const ifWanted = (_: unknown, view: View) => (view.get(services, name, namespace) ? [name] : []);
  return {
    name: 'remote-dns',
    reads: [services, endpointslices, nodes],
    watches: [
      watchOf(services, ({ metadata }) => (metadata.name === name ? [name] : [])),
      watchOf(endpointslices, (slice, view) => (slice.metadata.name === name ? [name] : ifWanted(slice, view))),
      watchFacts(nodes, isNodeReady, ifWanted),
    ],
    reconcile: (_, view) => reconcileSlice(view),
  };
}

function reconcileSlice(view: View): Plan {
  const present = view.get(endpointslices, name, namespace);
  const sources = view
    .list(endpointslices, namespace)
    .filter(({ metadata }) => metadata.labels?.[serviceLabel] === 'kube-dns')
    .sort((a, b) => compareText(a.metadata.name, b.metadata.name));
  const [first] = sources;
  if (!first || !view.get(services, name, namespace))
    return present ? { actions: [deleteAction(endpointslices, present)] } : nothing;
  const { addressType, ports } = first;
  const all = sources.flatMap((slice) => (slice.addressType === addressType && slice.endpoints) || []);
  const ready = all.filter(({ nodeName = '' }) => {
    const node = view.get(nodes, nodeName);
    return node && isNodeReady(node);
  });
  // A node that has lost the API may still answer.
  const content = { addressType, ports, endpoints: (ready.length > 0 ? ready : all).slice(0, maxServers) };
  if (present) {
    const isCurrent = equalJson([present.ports, present.endpoints ?? []], [ports, content.endpoints]);
    return isCurrent ? nothing : { actions: [updateAction(endpointslices, { ...present, ...content })] };
  }
  const labels = { [serviceLabel]: name, 'endpointslice.kubernetes.io/managed-by': 'remote-dns.trireme' };
  const metadata = { name, namespace, labels };
  const slice: EndpointSlice = { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata, ...content };
  return { actions: [createAction(endpointslices, slice)] };
}
