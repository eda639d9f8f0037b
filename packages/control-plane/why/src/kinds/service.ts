import { type Labels, selectorOfLabels } from '@trireme/api-machinery';
import { counted, parseIp } from '@trireme/base';
import { isPodTerminal } from '@trireme/rules/pods';
import { daemonsets, deployments, services, statefulsets } from '@trireme/schema/resources';
import type { DaemonSet, Deployment, StatefulSet } from '@trireme/schema/types/apps/v1';
import type { Service } from '@trireme/schema/types/core/v1';
import { lastWarning } from '../events.ts';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import { followName, type Inquiry } from '../inquiry.ts';
import { nearLabels } from '../near-labels.ts';
import { podsOf, slicesOf } from '../network/endpoints.ts';
import { accessTo } from '../network/policies.ts';
import { withoutDataPath } from '../network/simulated-network.ts';
import { followPods } from '../pod/pod-status.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import { kubectlOn, labelsText, listed, present } from '../wording.ts';
import { scaledToZero } from '../workloads/replicas.ts';
import { mixedPods, undeclaredPort, unmatchedPortName, unservedPort } from './service-ports.ts';

const builtInIngress = 'belongs to Service kube-system/trireme-ingress.';

export function* explainService(service: Service, inquiry: Inquiry): Reading<Finding> {
  const { type, externalName, selector = {} } = service.spec ?? {};
  if (type === 'ExternalName') return yield* explainAlias(service, externalName ?? '', inquiry);
  const labelSelector = labelsText(selector);
  const matching = yield* podsOf(service);
  const selected = matching?.filter((pod) => !isPodTerminal(pod));
  if (selected?.length === 0) return yield* noPods(service, selector, inquiry);
  const wrongPort = selected && undeclaredPort(service, selected);
  if (wrongPort?.state === 'failing') return wrongPort;
  const causes = yield* followPods(selected ?? [], inquiry);
  const ready = yield* readyEndpoints(service);
  if (ready === undefined) return waiting(service, 'Unknown', 'has endpoints that cannot be read', { causes });
  if (ready === 0 && !labelSelector) {
    // The servers of simulated nodes listen on loopback, which is no valid endpoint.
    const isApi = service.metadata.namespace === 'default' && service.metadata.name === 'kubernetes';
    if (isApi && (yield* withoutDataPath(service)))
      return ok(service, 'NoEndpoints', 'needs no endpoints, because the nodes are simulated');
    return failing(service, 'NoSelector', 'has no selector and no ready endpoints', {
      next: 'Set spec.selector, or create an EndpointSlice for the Service.',
    });
  }
  if (ready === 0) return waiting(service, 'NoEndpoints', 'has no ready endpoints', { causes });
  const message = `has ${counted(ready, 'ready endpoint')}`;
  if (causes.length > 0)
    return waiting(service, 'PodsUnsettled', `${message}, but not all of its pods are stable`, { causes });
  const unserved = labelSelector ? yield* unservedPort(service) : ((yield* unmatchedPortName(service)) ?? 'unknown');
  if (typeof unserved === 'object') return unserved;
  // Others ask for one client, whose own verdict is more exact.
  const access = inquiry.isSubject ? yield* accessTo(service) : undefined;
  if (access?.causes.length)
    return waiting(service, 'ClosedByPolicy', `${message}, but network policies admit no client`, {
      causes: access.causes,
    });
  if (inquiry.isSubject && type === 'LoadBalancer' && !service.status?.loadBalancer?.ingress?.length) {
    const warning = yield* lastWarning(service);
    return (warning ? failing : waiting)(service, 'NoAddress', `${message}, but no external address`, {
      details: present(warning?.message),
      next: warning?.message?.includes(builtInIngress)
        ? 'The built-in Ingress has this port while Ingresses or Gateways use it. Delete these or give them another class, or start the cluster with --ingress off --gateway-api off.'
        : 'Check that a load balancer serves this Service, and that it has a free address and port.',
    });
  }
  const doubt = (unserved && wrongPort) || mixedPods(service, selected ?? [], !unserved);
  const details = [
    ...(access?.notes ?? []),
    ...(yield* trafficNotes(service)),
    ...present(unserved && 'not checked: whether a program listens at the endpoints'),
  ];
  return doubt
    ? { ...doubt, details: [...(doubt.details ?? []), ...details] }
    : ok(service, 'Ready', message, { details });
}

/** The settings by which only some clients get an answer. */
function* trafficNotes(service: Service): Reading<readonly string[]> {
  const {
    internalTrafficPolicy,
    externalTrafficPolicy,
    clusterIP,
    ports = [],
    loadBalancerSourceRanges: ranges,
  } = service.spec ?? {};
  const endpoints = ((yield* slicesOf(service)) ?? []).flatMap((slice) => slice.endpoints ?? []);
  const places = listed([...new Set(endpoints.flatMap(({ nodeName }) => nodeName ?? []))]);
  const mapped =
    clusterIP === 'None' &&
    ports.find(({ port, targetPort = port }) => typeof targetPort === 'number' && targetPort !== port);
  return present(
    internalTrafficPolicy === 'Local' &&
      `internalTrafficPolicy is Local, so only pods on these nodes reach it: ${places}`,
    externalTrafficPolicy === 'Local' &&
      `externalTrafficPolicy is Local, so only these nodes answer from outside: ${places}`,
    ranges?.length ? `its load balancer admits only: ${listed(ranges)}` : false,
    mapped && `it is headless, so clients must connect to port ${mapped.targetPort}, not ${mapped.port}`,
  );
}

function* explainAlias(service: Service, target: string, inquiry: Inquiry): Reading<Finding> {
  if (parseIp(target)) {
    return failing(
      service,
      'ExternalNameIsAddress',
      `has the IP address ${target} as its externalName, which clients look up as a DNS name`,
      {
        next: 'For an address, use a Service without a selector, and an EndpointSlice.',
      },
    );
  }
  const [, name, namespace] = /^([^.]+)\.([^.]+)\.svc\../.exec(target) ?? [];
  const message = `is a DNS alias of ${target}`;
  const [first = '', second = service.metadata.namespace, third = 'svc', ...more] = target.split('.');
  const short = !name && third === 'svc' && more.length === 0 ? yield* get(services, first, second) : undefined;
  if (typeof short === 'object') {
    return failing(service, 'ExternalNameIncomplete', `${message}, but no search path applies to an alias`, {
      next: `Write the full name: ${first}.${second}.svc.cluster.local.`,
    });
  }
  const causes = name ? yield* followName(inquiry, services, name, namespace) : [];
  if (causes.length > 0) return waiting(service, 'AliasUnusable', message, { causes });
  return ok(service, 'ExternalName', `${message}, and needs no endpoints`, {
    details: present(!name && 'not checked: whether that name exists'),
  });
}

function* readyEndpoints(service: Service): Reading<number | undefined> {
  const slices = yield* slicesOf(service);
  const ready = slices
    ?.flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false);
  // A pod has an endpoint for each address family.
  return ready && new Set(ready.map(({ targetRef, addresses }) => targetRef?.uid ?? addresses[0])).size;
}

function* noPods(service: Service, selector: Labels, inquiry: Inquiry): Reading<Finding> {
  const { namespace } = service.metadata;
  const message = `selects no pods with ${labelsText(selector)}`;
  const wanted = selectorOfLabels(selector);
  const [workload] = yield* collect([deployments, statefulsets, daemonsets], function* (ref) {
    const all = (yield* list<Deployment | StatefulSet | DaemonSet>(ref, { namespace })) ?? [];
    return all.filter(({ spec }) => wanted.matches(spec.template.metadata?.labels));
  });
  if (workload && 'replicas' in workload.spec && workload.spec.replicas === 0)
    return failing(service, 'NoEndpoints', message, { causes: [scaledToZero(workload)] });
  if (workload) return waiting(service, 'NoEndpoints', message, { causes: yield* inquiry.follow(workload) });
  // Monitoring charts bring such Services for the pods of kubeadm's control plane.
  const [part = ''] = present(selector.component, selector['k8s-app']);
  if (
    namespace === 'kube-system' &&
    service.spec?.clusterIP === 'None' &&
    /^(etcd|kube-(controller-manager|scheduler|proxy|dns))$/.test(part)
  )
    return ok(service, 'NoEndpoints', `${message}, because this cluster does not run ${part} in pods`);
  return failing(service, 'SelectorMatchesNothing', message, {
    details: yield* nearLabels(selector, namespace),
    next: 'Correct spec.selector or the labels of the pods. They must be in the namespace of the Service.',
    command: kubectlOn(service, 'edit'),
  });
}
