/**
 * The routing of HTTP requests from outside to Services, as data: ports, hosts, certificates, rules and endpoints. Ingresses and
 * Gateways are translated to it, and a data path answers requests by it.
 *
 * @example
 * import type { HttpRouting } from '@trireme/http-routing';
 *
 * const web = { namespace: 'default', service: 'web', port: 80 };
 * const toWeb = { source: 'example', match: { path: { type: 'prefix', path: '/' } }, destinations: [{ weight: 1, backend: web }] };
 * const routing: HttpRouting = { listeners: [{ port: 80, hosts: [{ host: { type: 'any' }, rules: [toWeb] }] }] };
 */
export {
  type AccessPolicy,
  type BasicAuth,
  type ClientCertificatePolicy,
  type ForwardAuth,
  hashFormatOf,
  type Trust,
} from './access-policy.ts';
export { challengeAnswer } from './acme-challenges.ts';
export { balancerWarnings, guardsIn, unmetAnnotations } from './annotation-table.ts';
export { climbsUp, withoutDotSegments } from './canonical-path.ts';
export { chooseDestination } from './choose-destination.ts';
export { compileRanges, withClusterRanges } from './cluster-ranges.ts';
export { compileCanary } from './compile-canary.ts';
export {
  type CompiledRule,
  compileRule,
  compileSearch,
  cookieOf,
  findRule,
  type RequestFacts,
  withQuery,
} from './compile-rule.ts';
export { corsChanges, isPreflight } from './cors.ts';
export { editPath, editUrl } from './edit-path.ts';
export { createHostTable, type HostTable } from './host-table.ts';
export { type HttpBackend, type HttpEndpoint, needsTls } from './http-backend.ts';
export type { HttpDataPath, PortState } from './http-data-path.ts';
export { pathsStartingLike } from './ingress/ingress-paths.ts';
export { dependenciesOf, ingressProblems, ingressWarnings, neighboursOf } from './ingress/ingress-problems.ts';
export { ingressSource } from './ingress/ingress-routing.ts';
export { classNameOf, ingressController, isOurs, triremeIngressClass } from './ingress/our-class.ts';
export { type IngressProblem, ingressRemedies } from './ingress/problem.ts';
export { aliasedService, servicePortOf } from './ingress/service-port-of.ts';
export { defaultCertificate } from './ingress/traefik/default-certificate.ts';
export { tlsstores, traefikDefinitions, traefikResources } from './ingress/traefik/kinds.ts';
export { traefikWarnings } from './ingress/traefik/traefik-warnings.ts';
export { mergeRoutings } from './merge-routings.ts';
export {
  httpPortName,
  httpService,
  isPublicPort,
  listenerName,
  nodePortOf,
  ownPortsLabels,
  publicPortNamed,
} from './public-port.ts';
export { createRateLimiter, type RateLimiter } from './rate-limiter.ts';
export { redirectLocation } from './redirect-location.ts';
export { areAffordable, expectedPattern, isPattern } from './route-patterns.ts';
export { routedPorts } from './routed-ports.ts';
export type {
  BackendTls,
  CookieAffinity,
  Destination,
  HeaderChanges,
  HostPattern,
  HttpFilter,
  HttpListener,
  HttpMatch,
  HttpRouting,
  HttpRule,
  HttpTimeouts,
  PathChange,
  PathMatch,
  ServerCertificate,
  TlsStream,
  ValueMatch,
  VirtualHost,
} from './routing.ts';
export { hostText } from './routing.ts';
export type { RoutingSource, RoutingView } from './routing-source.ts';
export { type ServicePort, servicePortKey } from './service-port.ts';
export { type RequestVariables, withVariables } from './variables.ts';
