import { equalJson } from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { ingresses, services } from '@trireme/schema/resources';
import type { Ingress, IngressBackend } from '@trireme/schema/types/networking/v1';
import { labelOf } from '../difference/cluster-index.ts';
import type { RouteChange, RouteTarget } from '../outcome.ts';
import { type ClusterSnapshot, objectsOf } from '../snapshot.ts';
import type { ServedPort } from './service-ports.ts';

export const isGatewayRoute = ({ group, kind }: ResourceRef<ApiObject>): boolean =>
  group === 'gateway.networking.k8s.io' && kind.endsWith('Route');

interface Rule {
  readonly route: string;
  readonly match: string;
  readonly backends: readonly Backend[];
}

interface Backend {
  readonly namespace: string | undefined;
  readonly name: string;
  readonly port: string | number | undefined;
  readonly weight?: number | undefined;
  /** Absent: a Service. */
  readonly kind?: string | undefined;
}

/** The fields that all kinds of routes of the Gateway API share, and the matches of HTTP and gRPC. */
interface GatewayRoute extends ApiObject {
  readonly spec?: {
    readonly hostnames?: readonly string[];
    readonly rules?: readonly {
      readonly matches?: readonly {
        readonly path?: { readonly value?: string };
        readonly method?: string | { readonly service?: string; readonly method?: string };
        readonly headers?: readonly { readonly name: string; readonly value: string }[];
      }[];
      readonly backendRefs?: readonly (Partial<Backend> & { readonly name: string })[];
    }[];
  };
}

type Side = readonly [snapshot: ClusterSnapshot, ports: ReadonlyMap<string, ServedPort>];

/** Rules of Ingresses and of the Gateway API that appear, go, lead elsewhere, or lose or gain all endpoints. */
export function routeChanges(before: Side, after: Side): readonly RouteChange[] {
  const [olds, nexts] = [targetsOf(...before), targetsOf(...after)];
  return [...new Map([...olds, ...nexts])]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, { route, match }]) => ({ route, match, before: olds.get(key)?.target, after: nexts.get(key)?.target }))
    .filter((change) => !equalJson({ ...change.before }, { ...change.after }));
}

function targetsOf(snapshot: ClusterSnapshot, ports: ReadonlyMap<string, ServedPort>) {
  const ready = new Set(
    [...ports.values()]
      .filter(({ endpoints }) => endpoints.length > 0)
      .flatMap(({ service, port }) => [port.port, port.name].map((each) => `${labelOf(service)} ${each}`)),
  );
  const external = new Set(
    objectsOf(snapshot, services)
      .filter(({ spec }) => spec?.type === 'ExternalName')
      .map(labelOf),
  );
  const mayAnswer = ({ namespace, name, port, kind = 'Service' }: Backend): boolean => {
    const service = labelOf({ kind, metadata: { namespace, name } });
    return kind !== 'Service' || external.has(service) || ready.has(`${service} ${port}`);
  };
  const targetOf = (backends: readonly Backend[]): RouteTarget => ({
    backends: backends.map(({ name, port, weight }) =>
      [name, port !== undefined && `:${port}`, backends.length > 1 && ` (weight ${weight ?? 1})`]
        .filter(Boolean)
        .join(''),
    ),
    hasEndpoints: backends.filter(({ weight }) => weight !== 0).every(mayAnswer),
  });
  const routes = snapshot.resources.filter(({ ref }) => isGatewayRoute(ref));
  const rules = [
    ...objectsOf(snapshot, ingresses).flatMap(ingressRules),
    ...routes.flatMap(({ objects }) => objects.flatMap(gatewayRules)),
  ];
  // Of two equal matches, the first takes the requests.
  return new Map(
    rules
      .toReversed()
      .map(({ route, match, backends }) => [`${route} ${match}`, { route, match, target: targetOf(backends) }]),
  );
}

function ingressRules(ingress: Ingress): readonly Rule[] {
  const { metadata, spec } = ingress;
  const ruleOf = (match: string, { service, resource }: IngressBackend): Rule => {
    const name = service?.name ?? resource?.name ?? '';
    const port = service?.port?.number ?? service?.port?.name;
    return {
      route: labelOf(ingress),
      match,
      backends: [{ namespace: metadata.namespace, name, port, kind: resource?.kind }],
    };
  };
  return [
    ...(spec?.rules ?? []).flatMap(({ host, http }) =>
      (http?.paths ?? []).map(({ path = '/', backend }) => ruleOf(`${host || '*'}${path}`, backend)),
    ),
    ...(spec?.defaultBackend ? [ruleOf('(default)', spec.defaultBackend)] : []),
  ];
}

function gatewayRules(route: GatewayRoute): readonly Rule[] {
  const { hostnames = ['*'], rules = [] } = route.spec ?? {};
  return rules.flatMap(({ matches = [{}], backendRefs = [] }) => {
    const backends = backendRefs.map((ref) => ({ namespace: route.metadata.namespace, port: undefined, ...ref }));
    return matches.flatMap(({ path, method, headers = [] }) => {
      const place =
        typeof method === 'object' ? `/${method.service ?? '*'}/${method.method ?? '*'}` : (path?.value ?? '');
      const conditions = [
        ...(typeof method === 'string' ? [method] : []),
        ...headers.map(({ name, value }) => `${name}=${value}`),
      ];
      return hostnames.map((host) => ({
        route: labelOf(route),
        match: [host + place, ...conditions].join(' '),
        backends,
      }));
    });
  });
}
