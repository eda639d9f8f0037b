import { joinObjectKey, newControllerRef, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import { endpointslices, endpoints as endpointsRef, services } from '@trireme/schema/resources';
import type { Endpoints } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { serviceNameLabel } from '@trireme/service-proxy';
import { createAction, deleteAction, eventAction, updateAction } from '../actions.ts';
import { type Action, type Controller, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { portsKey } from '../endpointslice/desired.ts';
import { type MirroredGroup, maxAddressesPerSubset, mirroredGroups } from './mirrored-groups.ts';

const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
const managedBy = 'endpointslicemirroring-controller.k8s.io';
const skipMirrorLabel = 'endpointslice.kubernetes.io/skip-mirror';
const leaderAnnotation = 'control-plane.alpha.kubernetes.io/leader';
const ownAnnotations = [
  'endpoints.kubernetes.io/last-change-trigger-time',
  'kubectl.kubernetes.io/last-applied-configuration',
];

/** Copies Endpoints that a user wrote for a Service without a selector into EndpointSlices, which proxies and DNS read. */
export function createEndpointSliceMirroringController(): Controller {
  return {
    name: 'endpointslicemirroring',
    reads: [services, endpointsRef, endpointslices],
    watches: [
      watchSelf(services),
      watchSelf(endpointsRef),
      watchOf(endpointslices, (slice) =>
        isMirror(slice)
          ? [joinObjectKey(slice.metadata.namespace, slice.metadata.labels?.[serviceNameLabel] ?? '')]
          : [],
      ),
    ],
    reconcile: reconcileMirror,
  };
}

function reconcileMirror(key: string, view: View): Plan {
  const { name, namespace } = splitObjectKey(key);
  const mirrors = view
    .list(endpointslices, namespace)
    .filter((slice) => isMirror(slice) && slice.metadata.labels?.[serviceNameLabel] === name);
  const service = view.get(services, name, namespace);
  const endpoints = view.get(endpointsRef, name, namespace);
  if (!service || service.spec.selector || !endpoints || !isMirrored(endpoints)) {
    return { actions: mirrors.map(deleteSlice) };
  }
  const groups = mirroredGroups(endpoints.subsets ?? []);
  const unused = new Set(mirrors);
  const writes = groups.flatMap((group): readonly Action[] => {
    const known = mirrors.find((slice) => keyOf(slice) === keyOf(group) && unused.has(slice));
    if (known) unused.delete(known);
    return writeSlice(endpoints, group, known);
  });
  return { actions: [...reportSkipped(endpoints), ...writes, ...[...unused].map(deleteSlice)] };
}

function isMirror({ metadata }: EndpointSlice): boolean {
  return metadata.labels?.[managedByLabel] === managedBy && !metadata.deletionTimestamp;
}

function isMirrored({ metadata }: Endpoints): boolean {
  const { labels, annotations, deletionTimestamp } = metadata;
  return !deletionTimestamp && labels?.[skipMirrorLabel] !== 'true' && annotations?.[leaderAnnotation] === undefined;
}

function keyOf({ addressType, ports }: Pick<EndpointSlice, 'addressType' | 'ports'>): string {
  return `${addressType} ${portsKey(ports)}`;
}

function writeSlice(endpoints: Endpoints, group: MirroredGroup, known: EndpointSlice | undefined): readonly Action[] {
  const { name, namespace, labels: ownLabels } = endpoints.metadata;
  const labels = { ...ownLabels, [serviceNameLabel]: name, [managedByLabel]: managedBy };
  const annotations = Object.fromEntries(
    Object.entries(endpoints.metadata.annotations ?? {}).filter(([key]) => !ownAnnotations.includes(key)),
  );
  if (known) {
    const same =
      semanticEqual(known.endpoints, group.endpoints) &&
      semanticEqual(known.metadata.labels, labels) &&
      semanticEqual(known.metadata.annotations ?? {}, annotations);
    const metadata = { ...known.metadata, labels, annotations };
    return same ? [] : [updateAction(endpointslices, { ...known, metadata, endpoints: group.endpoints })];
  }
  const ownerReferences = [newControllerRef(endpoints, endpointsRef)];
  return [
    createAction(endpointslices, {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name: '', generateName: `${name}-`, namespace, labels, annotations, ownerReferences },
      ...group,
    }),
  ];
}

function deleteSlice(slice: EndpointSlice): Action {
  return deleteAction(endpointslices, slice);
}

function reportSkipped(endpoints: Endpoints): readonly Action[] {
  const skipped = (endpoints.subsets ?? [])
    .map(({ addresses = [], notReadyAddresses = [] }) => addresses.length + notReadyAddresses.length)
    .reduce((sum, count) => sum + Math.max(0, count - maxAddressesPerSubset), 0);
  if (skipped === 0) return [];
  const message = `A max of ${maxAddressesPerSubset} addresses can be mirrored to EndpointSlices per Endpoints subset. ${skipped} addresses were skipped`;
  return [eventAction(endpoints, 'Warning', 'TooManyAddressesToMirror', message)];
}
