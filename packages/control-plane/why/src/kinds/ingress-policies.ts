import { endpointslices, namespaces, networkpolicies, nodes, pods } from '@trireme/schema/resources';
import type { Service, ServicePort } from '@trireme/schema/types/core/v1';
import { dataPathAccess, dataPathIdentity, dataPathSources } from '@trireme/service-proxy';
import { type Finding, failing } from '../finding.ts';
import { get, list, type Reading } from '../reads.ts';
import { listedNames } from '../wording.ts';

/** A finding if network policies keep the built-in data path from a port of a Service. One pod stands for all. */
export function* closedByPolicies(service: Service, port: number, protocol?: 'UDP'): Reading<readonly Finding[]> {
  const { name, namespace } = service.metadata;
  const policies = (yield* list(networkpolicies, { namespace })) ?? [];
  if (policies.length === 0) return [];
  const slices = yield* list(endpointslices, { namespace, labelSelector: `kubernetes.io/service-name=${name}` });
  const slice = slices?.find(({ endpoints }) => endpoints?.[0]?.targetRef?.kind === 'Pod');
  const isUsed = (each: ServicePort): boolean => each.port === port && (each.protocol ?? 'TCP') === (protocol ?? 'TCP');
  const portName = service.spec?.ports?.find(isUsed)?.name ?? '';
  const target = slice?.ports?.find((each) => (each.name ?? '') === portName)?.port;
  const podName = slice?.endpoints?.[0]?.targetRef?.name;
  if (!podName || !target) return [];
  const pod = yield* get(pods, podName, namespace);
  const own = yield* get(namespaces, dataPathIdentity.namespace);
  const all = yield* list(nodes);
  if (typeof pod !== 'object' || typeof own !== 'object' || !all) return [];
  const sources = dataPathSources(all, pod.spec.nodeName ?? '', slice?.addressType === 'IPv6' ? 'ip6' : 'ip');
  if (
    dataPathAccess({ pod, port: target, protocol, policies, namespaceLabels: own.metadata.labels, sources }) !==
    'denied'
  )
    return [];
  const [label] = Object.entries(dataPathIdentity.labels).map((pair) => pair.join('='));
  return [
    failing(pod, 'DeniedByPolicy', `accepts no connection from Ingresses and Gateways at port ${target}`, {
      details: [`network policies of its namespace: ${listedNames(policies)}`],
      next: `Allow ingress from the pods with the label ${label} in the namespace ${dataPathIdentity.namespace}.`,
    }),
  ];
}
