import { tlsEntriesOf, tlsSecretName } from '@trireme/rules/acme';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import type {
  Ingress,
  IngressBackend,
  NetworkPolicy,
  NetworkPolicyEgressRule,
  NetworkPolicyPeer,
} from '@trireme/schema/types/networking/v1';
import { podTable } from './resources.ts';
import {
  boxes,
  chips,
  type Description,
  fields,
  general,
  lines,
  link,
  lookup,
  selectorText,
  state,
  table,
  type Value,
  words,
} from './value.ts';

const slicesKey = 'endpointslices.discovery.k8s.io';
const serviceLabel = 'kubernetes.io/service-name';

function endpointRows({ endpoints, ports }: EndpointSlice): readonly Record<string, Value>[] {
  return (endpoints ?? []).map(({ addresses, conditions = {}, targetRef, nodeName }) => ({
    Address: addresses.join(', '),
    Ports: ports?.map(({ port }) => port).join(', '),
    Target: link(targetRef?.kind ?? '', targetRef?.name, { namespace: targetRef?.namespace }),
    Node: link('Node', nodeName),
    State: state(
      conditions.ready === false
        ? { level: 'waiting', word: conditions.terminating ? 'Terminating' : 'Not ready' }
        : { level: 'ok', word: 'Ready' },
    ),
  }));
}

export function describeService({ spec: { ports, ...spec } = {}, ...service }: Service): Description {
  const { name, namespace } = service.metadata;
  const query = { namespace, labelSelector: `${serviceLabel}=${name}` };
  const endpoints = lookup<EndpointSlice>(
    [slicesKey],
    query,
    (slices) => table(slices.flatMap(endpointRows)) ?? 'None',
  );
  return {
    sections: { Ports: general(ports), Endpoints: spec.type === 'ExternalName' ? undefined : endpoints },
    rest: { ...service, spec },
  };
}

const backendOf = ({ service, resource }: IngressBackend): Value =>
  service
    ? words([link('Service', service.name), `port ${service.port?.name ?? service.port?.number}`])
    : general(resource);

function endpointsOf({ service: wanted }: IngressBackend, objects: readonly (Service | EndpointSlice)[]): Value {
  const failing = (word: string): Value => state({ level: 'failing', word });
  const service = objects
    .filter((each) => each.kind === 'Service')
    .find(({ metadata }) => metadata.name === wanted?.name);
  if (!service) return failing('No such Service');
  if (service.spec?.type === 'ExternalName') return service.spec.externalName;
  const port = service.spec?.ports?.find(
    ({ name, port }) => (name && name === wanted?.port?.name) || port === wanted?.port?.number,
  );
  if (!port) return failing('No such port');
  const addresses = objects.flatMap((slice) => {
    if (slice.kind !== 'EndpointSlice' || slice.metadata.labels?.[serviceLabel] !== wanted?.name) return [];
    const target = slice.ports?.find(({ name = '' }) => name === (port.name ?? ''))?.port;
    return (slice.endpoints ?? [])
      .filter(({ conditions }) => target && conditions?.ready !== false)
      .map(({ addresses: [ip] }) => (slice.addressType === 'IPv6' ? `[${ip}]:${target}` : `${ip}:${target}`));
  });
  return chips(addresses) ?? failing('None is ready');
}

export const certificateIn = (namespace: string | undefined, secret: string, hosts: readonly string[] = []): Value => ({
  type: 'certificate',
  path: `/api/v1/namespaces/${namespace}/secrets/${encodeURIComponent(secret)}`,
  hosts,
});

export function describeIngress(ingress: Ingress): Description {
  const { rules = [], defaultBackend, tls: _, ...spec } = ingress.spec;
  const { namespace } = ingress.metadata;
  const paths = [
    ...rules.flatMap(({ host = '*', http }) =>
      (http?.paths ?? [{ path: '', pathType: '', backend: defaultBackend ?? {} }]).map((path) => ({ host, ...path })),
    ),
    ...(defaultBackend ? [{ host: '*', path: '*', pathType: 'Default', backend: defaultBackend }] : []),
  ];
  const backends = new Map(
    paths.flatMap(({ backend }) => (backend.service ? [[JSON.stringify(backend), backend]] : [])),
  );
  const sections = {
    Paths: table(
      paths.map(({ host, path, pathType, backend }) => ({
        Host: host,
        Path: path,
        Match: pathType,
        Backend: backendOf(backend),
      })),
    ),
    Endpoints: lookup<Service | EndpointSlice>(['services', slicesKey], { namespace }, (objects) =>
      table(
        [...backends.values()].map((backend) => ({
          Backend: backendOf(backend),
          Ready: endpointsOf(backend, objects),
        })),
      ),
    ),
    Certificates: boxes(
      tlsEntriesOf(ingress).map((entry) => {
        const secret = tlsSecretName(ingress, entry);
        return lines([
          fields({ Hosts: chips(entry.hosts), Secret: link('Secret', secret) }),
          certificateIn(namespace, secret, entry.hosts),
        ]);
      }),
    ),
  };
  return { sections, rest: { ...ingress, spec } };
}

function selected(plural: string, selector: object = {}): string {
  const text = selectorText(selector);
  return text ? `${plural} with ${text}` : `all ${plural}`;
}

function peerText({ ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer): string {
  if (ipBlock) return ipBlock.except?.length ? `${ipBlock.cidr} except ${ipBlock.except.join(', ')}` : ipBlock.cidr;
  return `${selected('pods', podSelector)} in ${namespaceSelector ? selected('namespaces', namespaceSelector) : 'this namespace'}`;
}

export function describeNetworkPolicy({
  spec: { ingress, egress, ...spec } = {},
  ...policy
}: NetworkPolicy): Description {
  const allowed = (
    type: 'Ingress' | 'Egress',
    column: string,
    rules: readonly NetworkPolicyEgressRule[] = [],
  ): Value => {
    if (!spec.policyTypes?.includes(type)) return 'This policy does not limit it.';
    const rows = rules.map(({ to, ports }) => ({
      [column]: lines(to?.map(peerText)) ?? 'anywhere',
      Ports:
        chips(
          ports?.map(({ port = 'all', endPort, protocol }) => `${port}${endPort ? `-${endPort}` : ''}/${protocol}`),
        ) ?? 'all',
    }));
    return table(rows) ?? 'All is denied, unless another policy allows it.';
  };
  const query = { namespace: policy.metadata.namespace, labelSelector: selectorText(spec.podSelector ?? {}) };
  const sections = {
    'Incoming traffic': allowed(
      'Ingress',
      'Allowed from',
      ingress?.map(({ from, ports }) => ({ to: from, ports })),
    ),
    'Outgoing traffic': allowed('Egress', 'Allowed to', egress),
    [`Applies to ${selected('pods', spec.podSelector)}`]: lookup<Pod>(['pods'], query, podTable),
  };
  return { sections, rest: { ...policy, spec } };
}
