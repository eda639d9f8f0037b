import { joinObjectKey, newControllerRef, objectKey, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import type { IpFamily } from '@trireme/base';
import { endpointslices, nodes, pods, services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { Endpoint, EndpointPort, EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { headlessLabel, serviceNameLabel } from '@trireme/service-proxy';
import { createAction, deleteAction, eventAction, updateAction } from '../actions.ts';
import {
  type Action,
  type Controller,
  nothing,
  type Plan,
  type View,
  watchFacts,
  watchOf,
  watchSelf,
} from '../controller.ts';
import { backendsOf, isHeadless, isSelecting, podToServices } from '../service/backend.ts';
import { addressTypesOf, lastChangeTime, type PortGroup, portGroups, portsKey } from './desired.ts';
import { gatherStarts } from './gather-starts.ts';
import { packEndpoints } from './pack.ts';
import { assignZones, capacityOf, wantsZoneHints, zoneLabel } from './zone-hints.ts';

const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
const managedBy = 'endpointslice-controller.k8s.io';
const lastChangeAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';

/** The maximum number of endpoints in a slice. */
const maxEndpointsPerSlice = 100;

/** Writes the EndpointSlices of each Service. */
export function createEndpointSliceController(): Controller {
  return {
    name: 'endpointslice',
    reads: [services, pods, endpointslices, nodes],
    watches: [
      watchSelf(services),
      watchOf(endpointslices, ({ metadata }) => {
        const name = metadata.labels?.[serviceNameLabel];
        return name && metadata.labels?.[managedByLabel] === managedBy ? [joinObjectKey(metadata.namespace, name)] : [];
      }),
      podToServices,
      watchFacts(
        nodes,
        (node) => [node.metadata.labels?.[zoneLabel], capacityOf(node)],
        (_, view) => view.list(services).filter(hasHints).map(objectKey),
      ),
    ],
    reconcile: gatherStarts(reconcileEndpointSlices),
  };
}

export function reconcileEndpointSlices(key: string, view: View): Plan {
  const { name, namespace } = splitObjectKey(key);
  const service = view.get(services, name, namespace);
  // Garbage collection deletes the slices of a deleted service.
  if (!service || !isSelecting(service) || service.metadata.deletionTimestamp) return nothing;
  const backends = backendsOf(service, view);
  const mine = view.controlledBy(endpointslices, service.metadata.uid ?? '').filter(isManaged);
  const types = addressTypesOf(service, backends);
  const stamp = lastChangeTime(service, backends);
  const strangers = mine.filter(({ addressType }) => !types.some((type) => type === addressType)).map(deleteSlice);
  const actions = types.flatMap((type) => {
    const family = { service, type, stamp };
    const slices = mine.filter(({ addressType }) => addressType === type);
    const groups = portGroups(service, backends, type, view);
    return wantsZoneHints(service)
      ? reconcileWithZones(family, slices, groups, view)
      : reconcileFamily(family, slices, groups);
  });
  return { actions: [...strangers, ...actions] };
}

interface Family {
  readonly service: Service;
  readonly type: IpFamily;
  readonly stamp: string | undefined;
}

function isManaged({ metadata }: EndpointSlice): boolean {
  return metadata.labels?.[managedByLabel] === managedBy && !metadata.deletionTimestamp;
}

function hasHints(service: Service): boolean {
  return Boolean(service.spec.trafficDistribution) || wantsZoneHints(service);
}

function reconcileWithZones(
  family: Family,
  slices: readonly EndpointSlice[],
  groups: ReadonlyMap<string, PortGroup>,
  view: View,
): readonly Action[] {
  const { service, type } = family;
  const all = [...groups.values()].flatMap(({ endpoints }) => endpoints);
  const zones = assignZones(all, view.list(nodes));
  if (typeof zones === 'string') {
    const disabled = eventAction(service, 'Warning', 'TopologyAwareHintsDisabled', `${zones}, addressType: ${type}`);
    return [...reconcileFamily(family, slices, groups), disabled];
  }
  const withHint = (endpoint: Endpoint): Endpoint => {
    const name = zones.get(endpoint);
    return name ? { ...endpoint, hints: { forZones: [{ name }] } } : endpoint;
  };
  const hinted = [...groups].map(
    ([key, group]) => [key, { ...group, endpoints: group.endpoints.map(withHint) }] as const,
  );
  const actions = reconcileFamily(family, slices, new Map(hinted));
  if (slices.some(({ endpoints }) => endpoints?.some(({ hints }) => hints))) return actions;
  const message = `Topology Aware Hints has been enabled, addressType: ${type}`;
  return [...actions, eventAction(service, 'Normal', 'TopologyAwareHintsEnabled', message)];
}

function reconcileFamily(
  family: Family,
  slices: readonly EndpointSlice[],
  groups: ReadonlyMap<string, PortGroup>,
): readonly Action[] {
  // A service without endpoints keeps one empty slice, so that consumers can tell it from an unknown service.
  const wanted = groups.size > 0 ? groups : new Map([[portsKey([]), { ports: [], endpoints: [] }]]);
  const unused = slices.filter((slice) => !wanted.has(portsKey(slice.ports)));
  const actions = [...wanted].flatMap(([key, group]) => {
    const own = slices.filter((slice) => portsKey(slice.ports) === key);
    // New ports take over an unused slice. That saves a write, and no reader sees the empty slice beside its successor.
    return reconcileGroup(family, own.length > 0 ? own : unused.splice(0, 1), group);
  });
  return [...actions, ...unused.map(deleteSlice)];
}

function reconcileGroup(family: Family, slices: readonly EndpointSlice[], group: PortGroup): readonly Action[] {
  const packed = packEndpoints(
    slices.map(({ endpoints }) => endpoints ?? []),
    group.endpoints,
    maxEndpointsPerSlice,
  );
  const kept = packed.kept.flatMap((endpoints, i) => {
    const slice = slices[i];
    if (!slice) return [];
    const last = group.endpoints.length === 0 && i === 0;
    if (endpoints.length === 0 && !last) return [deleteSlice(slice)];
    return updateSlice(family, slice, group.ports, endpoints);
  });
  const added = packed.added.length > 0 || slices.length > 0 ? packed.added : [[]];
  return [...kept, ...added.map((endpoints) => createSlice(family, group.ports, endpoints))];
}

function labelsOf(service: Service): Readonly<Record<string, string>> {
  return {
    ...service.metadata.labels,
    ...(isHeadless(service) ? { [headlessLabel]: '' } : {}),
    [serviceNameLabel]: service.metadata.name,
    [managedByLabel]: managedBy,
  };
}

function createSlice(family: Family, ports: readonly EndpointPort[], endpoints: readonly Endpoint[]): Action {
  const { service, type, stamp } = family;
  return createAction(endpointslices, {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name: '',
      generateName: `${service.metadata.name}-`,
      namespace: service.metadata.namespace,
      labels: labelsOf(service),
      ...(stamp ? { annotations: { [lastChangeAnnotation]: stamp } } : {}),
      ownerReferences: [newControllerRef(service, services)],
    },
    addressType: type,
    endpoints,
    ...(ports.length > 0 ? { ports } : {}),
  });
}

function updateSlice(
  family: Family,
  slice: EndpointSlice,
  ports: readonly EndpointPort[],
  endpoints: readonly Endpoint[],
): readonly Action[] {
  const { service, stamp } = family;
  const labels = labelsOf(service);
  const hasPorts = portsKey(ports) === portsKey(slice.ports);
  if (hasPorts && semanticEqual(endpoints, slice.endpoints) && semanticEqual(labels, slice.metadata.labels)) return [];
  const annotations = { ...slice.metadata.annotations, ...(stamp ? { [lastChangeAnnotation]: stamp } : {}) };
  return [
    updateAction(endpointslices, { ...slice, metadata: { ...slice.metadata, labels, annotations }, ports, endpoints }),
  ];
}

function deleteSlice(slice: EndpointSlice): Action {
  return deleteAction(endpointslices, slice);
}
