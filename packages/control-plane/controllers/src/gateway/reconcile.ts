import { objectKey, semanticEqual, splitObjectKey, timeText } from '@trireme/api-machinery';
import {
  type AnyRoute,
  backendtlspolicies,
  gatewayClassStatus,
  gatewayController,
  gatewayclasses,
  gatewayStatus,
  gateways,
  isManaged,
  listenerSetStatus,
  listenersets,
  type OwnServiceType,
  policyStatus,
  routeResources,
  routeStatus,
} from '@trireme/gateway-api';
import { gatewayDefinitions } from '@trireme/gateway-api/definitions';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { updateStatusAction } from '../actions.ts';
import { type Controller, nothing, type View, type Watch, watchFacts, watchSelf } from '../controller.ts';
import { createDefaultGatewayClassController, createDefinitionsController } from './definitions.ts';
import { createGatewayServiceController } from './own-services.ts';
import {
  allOf,
  gatewayReads,
  mentions,
  watchCertificates,
  watchListeners,
  watchPlacement,
  watchRoutes,
  watchSpec,
} from './watches.ts';

/** The Gateway API: its definitions, and the status of its objects. The nodes serve the traffic by the same decisions. */
export function createGatewayControllers(serviceType: OwnServiceType): readonly Controller[] {
  const ofListeners = (ref: ResourceRef<ApiObject>): readonly Watch[] =>
    [watchListeners, watchRoutes, watchCertificates, watchPlacement].flatMap((watch) => watch(allOf(ref)));
  const policies = allOf(backendtlspolicies);
  return [
    createDefinitionsController('gateway-definitions', gatewayDefinitions),
    createDefaultGatewayClassController(),
    createGatewayServiceController(serviceType),
    statusController('gateway-class', gatewayclasses, [], (_, found, nowIso) =>
      found.spec.controllerName === gatewayController ? gatewayClassStatus(found, nowIso) : undefined,
    ),
    statusController('gateway', gateways, ofListeners(gateways), (view, gateway, nowIso) =>
      isManaged(view, gateway) ? gatewayStatus(view, gateway, nowIso) : undefined,
    ),
    statusController('listener-set', listenersets, ofListeners(listenersets), listenerSetStatus),
    ...routeResources.map(createRouteController),
    statusController(
      'backend-tls-policy',
      backendtlspolicies,
      [
        ...[watchListeners, watchRoutes].flatMap((watch) => watch(policies)),
        ...watchCertificates(policies, [backendtlspolicies]),
        watchSpec(backendtlspolicies, (_, view) => policies(view)),
        watchBackends(backendtlspolicies),
      ],
      policyStatus,
    ),
  ];
}

function createRouteController(ref: ResourceRef<AnyRoute>): Controller {
  const all = allOf(ref);
  const watches = [...watchListeners(all), watchSpec(backendtlspolicies, (_, view) => all(view)), watchBackends(ref)];
  return statusController(ref.kind.toLowerCase().replace('route', '-route'), ref, watches, routeStatus);
}

function watchBackends(ref: ResourceRef<ApiObject>): Watch {
  const factsOf = ({ metadata, spec }: Service) => [metadata.annotations, spec?.type, spec?.ports];
  return watchFacts(services, factsOf, ({ metadata }, view) =>
    view
      .list(ref)
      .filter((each) => mentions(each, metadata.name))
      .map(objectKey),
  );
}

/** `statusOf` returns undefined for the objects of other controllers. */
function statusController<T extends ApiObject & { readonly status?: object | undefined }>(
  name: string,
  ref: ResourceRef<T>,
  watches: readonly Watch[],
  statusOf: (view: View, object: T, nowIso: string) => object | undefined,
): Controller {
  return {
    name,
    ...gatewayReads,
    watches: [watchSelf(ref), ...watches],
    reconcile(key, view, nowMs) {
      const target = splitObjectKey(key);
      const object = view.get(ref, target.name, target.namespace);
      if (!object || object.metadata.deletionTimestamp) return nothing;
      const status = statusOf(view, object, timeText(nowMs));
      if (!status || semanticEqual(object.status ?? {}, status)) return nothing;
      return { actions: [updateStatusAction(ref, { ...object, status })] };
    },
  };
}
