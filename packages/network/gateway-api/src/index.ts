/**
 * The Gateway API: its kinds, and decisions about them as pure functions. The definitions of its custom resources are in
 * `@trireme/gateway-api/definitions`.
 *
 * @example
 * import { gatewayRouting } from '@trireme/gateway-api';
 *
 * const { listeners } = gatewayRouting.route(view);
 * for (const { port, hosts } of listeners) console.log(port, hosts.length);
 */
export type { Finding } from './finding.ts';
export { gatewayRouting } from './gateway-routing.ts';
export type { Gateway } from './kinds/gateway.ts';
export {
  backendtlspolicies,
  gatewayclasses,
  gateways,
  listenersets,
  optionalResources,
  referencegrants,
  routeResources,
} from './kinds/resources.ts';
export { createListenerLookup } from './listeners.ts';
export { defaultGatewayClass, gatewayController, isManaged } from './managed-gateways.ts';
export { type OwnServiceType, ownServiceName, ownServiceOf, wantedService } from './placement/own-service.ts';
export { isSliceOfNode, ownSlicesOf } from './placement/own-slices.ts';
export { placeGateways } from './placement/place-gateways.ts';
export type { AnyRoute } from './routes/route-rules.ts';
export { gatewayClassStatus } from './status/gateway-class-status.ts';
export { gatewayStatus } from './status/gateway-status.ts';
export { listenerSetStatus } from './status/listener-set-status.ts';
export { policyStatus } from './status/policy-status.ts';
export { routeStatus } from './status/route-status.ts';
export { gatewayWarnings } from './warnings.ts';
