/**
 * The custom resource definitions of the Gateway API. Names, limits, defaults, rules and messages are those of upstream's standard
 * channel, without its long descriptions and the versions that it no longer serves.
 */
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import { backendTlsPolicyDefinition } from './backend-tls-policy.ts';
import { gatewayDefinition, listenerSetDefinition } from './gateway.ts';
import { gatewayClassDefinition } from './gateway-class.ts';
import { grpcRouteDefinition } from './grpc-route.ts';
import { httpRouteDefinition } from './http-route.ts';
import { referenceGrantDefinition } from './reference-grant.ts';
import { tcpRouteDefinition, tlsRouteDefinition, udpRouteDefinition } from './stream-routes.ts';

export const gatewayDefinitions: readonly CustomResourceDefinition[] = [
  gatewayClassDefinition,
  gatewayDefinition,
  httpRouteDefinition,
  grpcRouteDefinition,
  referenceGrantDefinition,
  listenerSetDefinition,
  tlsRouteDefinition,
  tcpRouteDefinition,
  udpRouteDefinition,
  backendTlsPolicyDefinition,
];
