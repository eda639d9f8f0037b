import { controllerOf, joinObjectKey, newControllerRef, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import {
  createListenerLookup,
  type Gateway,
  gateways,
  type OwnServiceType,
  ownServiceName,
  ownServiceOf,
  ownSlicesOf,
  placeGateways,
  wantedService,
} from '@trireme/gateway-api';
import type { ApiObject } from '@trireme/schema';
import { endpointslices, services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { createAction, deleteAction, eventAction, updateAction } from '../actions.ts';
import { type Action, type Controller, nothing, type View, watchOf } from '../controller.ts';
import { allOf, gatewayReads, watchListeners, watchPlacement } from './watches.ts';

/** Lists the labels and annotations that came from the Gateway, so that those of other writers stay. */
const copiedAnnotation = 'trireme.dev/from-gateway';

/** Keeps a Service and its EndpointSlices for each Gateway that cannot have the shared addresses. They end with the Gateway. */
export function createGatewayServiceController(type: OwnServiceType): Controller {
  const all = allOf(gateways);
  const ownerKey = (object: ApiObject): readonly string[] => {
    const owner = controllerOf(object);
    return owner?.kind === gateways.kind ? [joinObjectKey(object.metadata.namespace, owner.name)] : [];
  };
  return {
    name: 'gateway-service',
    ...gatewayReads,
    watches: [
      ...watchListeners(all),
      ...watchPlacement(all),
      watchOf(services, ownerKey),
      watchOf(endpointslices, ownerKey),
    ],
    reconcile(key, view) {
      const { name, namespace } = splitObjectKey(key);
      const gateway = view.get(gateways, name, namespace);
      if (!gateway || gateway.metadata.deletionTimestamp) return nothing;
      const placement = placeGateways(view, createListenerLookup(view)).get(gateway);
      const present = ownServiceOf(view, gateway);
      if (!placement?.needsService) {
        // A Gateway whose listeners are all invalid for a while keeps its address.
        if (placement || !present) return { actions: sliceActions(view, gateway, false) };
        return {
          actions: [deleteAction(services, present), ...sliceActions(view, gateway, false)],
        };
      }
      if (!present && view.get(services, ownServiceName(gateway), namespace)) {
        const message = `the Gateway needs the Service ${ownServiceName(gateway)}, but another Service has this name`;
        return { actions: [eventAction(gateway, 'Warning', 'ServiceNameTaken', message)], requeueAfterMs: 10_000 };
      }
      const wanted = wantedService(
        gateway,
        placement.claims.map(({ listener }) => listener),
        type,
      );
      return {
        actions: [...serviceActions(present, wanted), ...sliceActions(view, gateway, true)],
        onFailure: (failures) =>
          failures.map(({ message }) => eventAction(gateway, 'Warning', 'FailedService', message)),
      };
    },
  };
}

function serviceActions(present: Service | undefined, wanted: Service): readonly Action[] {
  const copied = (present?.metadata.annotations?.[copiedAnnotation] ?? '').split(',');
  const merged = (field: 'labels' | 'annotations'): Record<string, string> => ({
    ...Object.fromEntries(Object.entries(present?.metadata[field] ?? {}).filter(([key]) => !copied.includes(key))),
    ...wanted.metadata[field],
  });
  const keys = Object.keys({ ...wanted.metadata.labels, ...wanted.metadata.annotations }).sort();
  const marks = {
    labels: merged('labels'),
    annotations: { ...merged('annotations'), [copiedAnnotation]: keys.join() },
  };
  if (!present) return [createAction(services, { ...wanted, metadata: { ...wanted.metadata, ...marks } })];
  // A port keeps its node port.
  const ports = wanted.spec.ports?.map((port) => ({
    ...present.spec.ports?.find(({ name }) => name === port.name),
    ...port,
  }));
  const spec = { ...present.spec, loadBalancerIP: undefined, ...wanted.spec, ports };
  const next = { ...present, metadata: { ...present.metadata, ...marks }, spec };
  return semanticEqual(present, next) ? [] : [updateAction(services, next)];
}

/** The Gateway owns the slices, so they need not wait for the uid of the Service. */
function sliceActions(view: View, gateway: Gateway, isServed: boolean): readonly Action[] {
  const present = view
    .controlledBy(endpointslices, gateway.metadata.uid ?? '')
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === ownServiceName(gateway));
  const wanted = isServed ? ownSlicesOf(view, gateway) : [];
  const ownerReferences = [{ ...newControllerRef(gateway, gateways), blockOwnerDeletion: false }];
  const writes = wanted.flatMap((slice) => {
    const known = present.find(({ metadata }) => metadata.name === slice.metadata.name);
    if (!known) return [createAction(endpointslices, { ...slice, metadata: { ...slice.metadata, ownerReferences } })];
    const next = { ...known, endpoints: slice.endpoints, ports: slice.ports };
    return semanticEqual(known, next) ? [] : [updateAction(endpointslices, next)];
  });
  const unwanted = present.filter((slice) => !wanted.some(({ metadata }) => metadata.name === slice.metadata.name));
  return [...writes, ...unwanted.map((slice) => deleteAction(endpointslices, slice))];
}
