import {
  type BackendTls,
  type Destination,
  guardsIn,
  type HttpFilter,
  needsTls,
  type RoutingView,
  type ServicePort,
} from '@trireme/http-routing';
import { services } from '@trireme/schema/resources';
import { backendTlsOf } from '../backend-tls.ts';
import { type Finding, problem } from '../finding.ts';
import type { Route } from '../kinds/routes.ts';
import type { BackendReference } from '../kinds/shared.ts';
import { isPermitted, namespaceOf, notPermitted, referenceText } from '../references.ts';

/** The reason of a condition, for an annotation that asks for protection. */
export const protectionUnavailable = 'ProtectionUnavailable';

/** The reason of a condition, for a Service whose BackendTLSPolicy cannot be followed. */
export const invalidPolicy = 'InvalidBackendTLSPolicy';

function isHttpRoute({ kind }: Route): boolean {
  return kind === 'HTTPRoute' || kind === 'GRPCRoute';
}

export interface Backend {
  readonly port: ServicePort;
  /** As a BackendTLSPolicy asks. */
  readonly tls: BackendTls | undefined;
}

/** The port of a Service that a route refers to, or the problem of the reference. */
export function backendOf(
  view: RoutingView,
  route: Route,
  reference: BackendReference,
  isPassthrough = false,
): Backend | Finding {
  const what = referenceText(route, reference);
  if (reference.group !== '' || reference.kind !== 'Service') {
    return problem('InvalidKind', `${what}: only Services can be backends`);
  }
  if (!isPermitted(view, route, reference)) return notPermitted(what);
  const namespace = namespaceOf(route, reference);
  const service = view.get(services, reference.name, namespace);
  if (!service) return problem('BackendNotFound', `${what} does not exist`);
  const { port = 0 } = reference;
  if (service.spec?.type === 'ExternalName')
    return problem('InvalidKind', `${what} is of type ExternalName, which is not supported`);
  const protocol = route.kind === 'UDPRoute' ? 'UDP' : 'TCP';
  const found = service.spec?.ports?.find((each) => each.port === port && (each.protocol ?? 'TCP') === protocol);
  if (!found) return problem('BackendNotFound', `${what} has no ${protocol} port ${port}`);
  const [guard] = guardsIn(service.metadata.annotations);
  if (guard) return problem(protectionUnavailable, `${what}: ${guard}`);
  const named = { namespace, service: reference.name, port };
  if (protocol === 'UDP') return { port: { ...named, protocol }, tls: undefined };
  const tls = isPassthrough ? undefined : backendTlsOf(view, service, found.name);
  if (typeof tls === 'string') return problem(invalidPolicy, tls);
  if (!tls && isHttpRoute(route) && needsTls(found.appProtocol))
    return problem('UnsupportedProtocol', `${what}: the appProtocol ${found.appProtocol} needs a BackendTLSPolicy`);
  return { port: named, tls };
}

export function isProblem(found: Backend | Finding): found is Finding {
  return 'reason' in found;
}

/** A bad reference fails its share of the requests. Clients of gRPC read 503 as UNAVAILABLE. */
export function failing({ kind }: Route, weight: number): Destination {
  return { weight, status: kind === 'GRPCRoute' ? 503 : 500 };
}

export function destination(
  { kind }: Route,
  { port, tls }: Backend,
  weight: number,
  filters: readonly HttpFilter[],
): Destination {
  return {
    weight,
    backend: port,
    ...(tls && { tls }),
    ...(kind === 'GRPCRoute' && { protocol: 'h2c' }),
    ...(filters.length > 0 && { filters }),
  };
}

/** For a rule without backends. Clients of gRPC read 404 as UNIMPLEMENTED. */
export function noDestinations({ kind }: Route): readonly Destination[] {
  return kind === 'GRPCRoute' ? [{ weight: 1, status: 404 }] : [];
}
