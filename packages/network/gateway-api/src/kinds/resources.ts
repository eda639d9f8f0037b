import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { BackendTLSPolicy } from './backend-tls-policy.ts';
import type { Gateway, GatewayClass, ListenerSet, ReferenceGrant } from './gateway.ts';
import type { GRPCRoute, HTTPRoute, StreamRoute } from './routes.ts';

export const gatewayGroup = 'gateway.networking.k8s.io';

function resourceOf<T extends ApiObject>(kind: string, resource = `${kind.toLowerCase()}s`): ResourceRef<T> {
  return { group: gatewayGroup, version: 'v1', resource, kind, namespaced: true };
}

export const gatewayclasses = { ...resourceOf<GatewayClass>('GatewayClass', 'gatewayclasses'), namespaced: false };
export const gateways = resourceOf<Gateway>('Gateway');
export const listenersets = resourceOf<ListenerSet>('ListenerSet');
export const httproutes = resourceOf<HTTPRoute>('HTTPRoute');
const grpcroutes = resourceOf<GRPCRoute>('GRPCRoute');
const tlsroutes = resourceOf<StreamRoute>('TLSRoute');
const tcproutes = resourceOf<StreamRoute>('TCPRoute');
const udproutes = resourceOf<StreamRoute>('UDPRoute');
export const backendtlspolicies = resourceOf<BackendTLSPolicy>('BackendTLSPolicy', 'backendtlspolicies');
/** In the version that all releases of the Gateway API serve. */
export const referencegrants = { ...resourceOf<ReferenceGrant>('ReferenceGrant'), version: 'v1beta1' };

export const routeResources: readonly ResourceRef<HTTPRoute | GRPCRoute | StreamRoute>[] = [
  httproutes,
  grpcroutes,
  tlsroutes,
  tcproutes,
  udproutes,
];

/** Older releases of the Gateway API lack these, or serve them in other versions. The rest works without them. */
export const optionalResources: readonly ResourceRef<ApiObject>[] = [
  grpcroutes,
  tlsroutes,
  tcproutes,
  udproutes,
  listenersets,
  backendtlspolicies,
];
