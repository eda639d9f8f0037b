import { namespaces, pods, services } from '@trireme/schema/resources';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import { type Finding, failing } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { missingObject } from '../missing.ts';
import { get, type Reading } from '../reads.ts';
import { listed, present, titleOf } from '../wording.ts';
import { backendsOf, podsOf, slicesOf } from './endpoints.ts';
import { deniedConnection } from './policies.ts';

export type Resolved =
  | { readonly type: 'service'; readonly service: Service }
  /** Not a name of the cluster, or one whose Service cannot be read. */
  | { readonly type: 'outside' | 'unknown' }
  | { readonly type: 'failure'; readonly causes: readonly Finding[] };

/** What the cluster's DNS would answer the pod, by the objects and the pod's search path. */
export function* resolveName(from: Pod, host: string): Reading<Resolved> {
  const failure = (cause: Finding): Resolved => ({ type: 'failure', causes: [cause] });
  const [, short] = /^(.+)\.svc(?:\.|$)/.exec(host) ?? [];
  const labels = (short ?? host).split('.');
  if (short ? labels.length < 2 : host.endsWith('.cluster.local') && !host.includes('.pod.')) {
    return failure(
      failing(from, 'NameInvalid', `looks up ${host}, which is no name of a Service`, {
        next: 'Write SERVICE, SERVICE.NAMESPACE or SERVICE.NAMESPACE.svc.cluster.local.',
      }),
    );
  }
  if (labels.length > 3) return { type: 'outside' };
  const last = labels.at(-1) ?? '';
  const hasNamespace = short !== undefined || (labels.length > 1 && typeof (yield* get(namespaces, last)) === 'object');
  const namespace = hasNamespace ? last : from.metadata.namespace;
  const [name = '', hostname, ...more] = (hasNamespace ? labels.slice(0, -1) : labels).toReversed();
  const service = more.length > 0 ? 'absent' : yield* get(services, name, namespace);
  if (service === undefined) return { type: 'unknown' };
  // The pod of a StatefulSet whose Service is missing.
  const isMember = more.length === 0 && name === from.spec.subdomain;
  if (service === 'absent' && labels.length > 1 && !hasNamespace && !isMember) return { type: 'outside' };
  const unused = withoutClusterDns(from, host) ?? (yield* ownNameservers(from, host));
  if (unused) return failure(unused);
  if (service === 'absent') {
    const meant = yield* get(pods, name, namespace);
    if (typeof meant === 'object')
      return failure(
        failing(from, 'NameInvalid', `looks up ${host}, but the name of a pod alone is no DNS name`, {
          next: `Write ${name}.${meant.spec.subdomain || 'SERVICE'}, with the headless Service of that pod.`,
        }),
      );
    const next =
      'Create the Service, or correct the name. A Service of another namespace has the name SERVICE.NAMESPACE.';
    return failure(yield* missingObject(services, name, namespace, { next }));
  }
  const unnamed = hostname === undefined ? undefined : yield* missingHostname(service, hostname);
  return unnamed ? failure(unnamed) : { type: 'service', service };
}

function withoutClusterDns(pod: Pod, host: string): Finding | undefined {
  const { dnsPolicy = 'ClusterFirst', hostNetwork } = pod.spec;
  if (dnsPolicy !== 'Default' && !(hostNetwork && dnsPolicy === 'ClusterFirst')) return undefined;
  const setting = dnsPolicy === 'Default' ? 'dnsPolicy: Default' : 'hostNetwork';
  return failing(pod, 'NoClusterDns', `has ${setting}, so it asks the DNS of its node, which does not know ${host}`, {
    next: `Set dnsPolicy: ${hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst'}.`,
  });
}

function* missingHostname(service: Service, hostname: string): Reading<Finding | undefined> {
  const endpoints = (yield* slicesOf(service))?.flatMap((slice) => slice.endpoints ?? []);
  const own = endpoints?.find((each) => each.hostname === hostname);
  if (!endpoints || (own && own.conditions?.ready !== false) || /^\d+-/.test(hostname)) return undefined;
  if (own) {
    return failing(service, 'HostnameNotReady', `has no DNS name for ${hostname} until that pod is ready`, {
      next: 'If the pods must find each other before they are ready, set publishNotReadyAddresses in the Service.',
    });
  }
  const pod = yield* get(pods, hostname, service.metadata.namespace);
  return failing(service, 'HostnameNotFound', `has no pod with the hostname ${hostname}`, {
    details: present(
      `hostnames of its pods: ${listed(endpoints.flatMap((each) => each.hostname ?? []))}`,
      pod === 'absent' && `there is no pod ${hostname}`,
      typeof pod === 'object' && `${titleOf(pod)} has the subdomain (serviceName) "${pod.spec.subdomain ?? ''}"`,
      service.spec?.clusterIP !== 'None' && 'the Service is not headless',
    ),
    next: 'A pod has a DNS name if its subdomain, or the serviceName of its StatefulSet, names a headless Service that selects it.',
  });
}

/** Why the pod cannot ask the cluster's DNS. Trireme's nodes answer DNS themselves, whatever policies say, so it has no such pods. */
export function* dnsObstacles(from: Pod, inquiry: Inquiry): Reading<readonly Finding[]> {
  const { dnsPolicy, hostNetwork } = from.spec;
  if (hostNetwork || dnsPolicy === 'Default' || dnsPolicy === 'None') return [];
  const service = yield* get(services, 'kube-dns', 'kube-system');
  if (typeof service !== 'object' || !(yield* podsOf(service))) return [];
  const port = service.spec?.ports?.find(({ protocol }) => protocol === 'UDP');
  const [backend] = port ? yield* backendsOf(service, port) : [];
  if (!backend) return yield* inquiry.follow(service);
  const denials = (yield* deniedConnection(from, backend, { port: backend.port, protocol: 'UDP' })) ?? [];
  return denials.map((each) => ({ ...each, next: 'Allow DNS: port 53 of the pods in kube-system, over UDP and TCP.' }));
}

function* ownNameservers(pod: Pod, host: string): Reading<Finding | undefined> {
  const { dnsPolicy, dnsConfig: { nameservers = [] } = {} } = pod.spec;
  const dns = dnsPolicy === 'None' ? yield* get(services, 'kube-dns', 'kube-system') : undefined;
  if (typeof dns !== 'object' || dns.spec?.clusterIPs?.includes(nameservers[0] ?? '')) return undefined;
  return failing(
    pod,
    'NoClusterDns',
    `has dnsPolicy: None, so it asks ${nameservers[0]} for ${host} instead of the cluster's DNS`,
    { isGuess: true, next: 'Set dnsPolicy: ClusterFirst.' },
  );
}
