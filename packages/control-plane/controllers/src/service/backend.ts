import { getCondition, objectKey, selectorOfLabels } from '@trireme/api-machinery';
import { isPodReady, isPodTerminal, sidecarsOf } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod, Service, ServicePort } from '@trireme/schema/types/core/v1';
import { type View, type Watch, watchOf } from '../controller.ts';
import { selectedPods, selectingServices } from '../lookups.ts';

/** A pod behind a service. */
export interface Backend {
  readonly pod: Pod;
  readonly addresses: readonly string[];
  readonly serving: boolean;
  readonly terminating: boolean;
  /** Traffic may go to the pod. Always true if the service publishes addresses that are not ready. */
  readonly ready: boolean;
}

export function isHeadless(service: Service): boolean {
  return service.spec.clusterIP === 'None';
}

/** True if this controller writes the endpoints. Without a selector the user writes them. */
export function isSelecting(service: Service): boolean {
  return service.spec.selector !== undefined && service.spec.type !== 'ExternalName';
}

/** The pods of the service that have an address and have not ended. */
export function backendsOf(service: Service, view: View): readonly Backend[] {
  const selector = selectorOfLabels(service.spec.selector);
  if (selector.empty) return [];
  const { publishNotReadyAddresses = false } = service.spec;
  return selectedPods(view, service.metadata.namespace, selector)
    .filter((pod) => !isPodTerminal(pod))
    .map((pod) => {
      const serving = isPodReady(pod);
      const terminating = pod.metadata.deletionTimestamp !== undefined;
      const ready = publishNotReadyAddresses || (serving && !terminating);
      return { pod, addresses: addressesOf(pod), serving, terminating, ready };
    })
    .filter(({ addresses }) => addresses.length > 0);
}

function addressesOf({ status }: Pod): readonly string[] {
  const addresses = (status?.podIPs ?? []).map(({ ip }) => ip);
  if (addresses.length > 0) return addresses;
  return status?.podIP ? [status.podIP] : [];
}

/** The container port to which a service's port leads, or undefined if the pod has no port of that name. */
export function targetPortOn(pod: Pod, port: ServicePort): number | undefined {
  const target = port.targetPort ?? port.port;
  if (typeof target === 'number') return target === 0 ? port.port : target;
  const protocol = port.protocol ?? 'TCP';
  for (const container of [...pod.spec.containers, ...sidecarsOf(pod.spec)]) {
    for (const candidate of container.ports ?? []) {
      if (candidate.name === target && (candidate.protocol ?? 'TCP') === protocol) return candidate.containerPort;
    }
  }
  return undefined;
}

/** The pod's DNS name below the headless service that it names as its subdomain. */
export function hostnameOf(pod: Pod, service: Service): string | undefined {
  const { hostname, subdomain } = pod.spec;
  return hostname && subdomain === service.metadata.name ? hostname : undefined;
}

/** Reconciles the services that select a pod, or selected it before the change. */
export const podToServices: Watch = watchOf(pods, (pod, view, old) => {
  const states = (old ? [pod, old] : [pod]).filter((each) => addressesOf(each).length > 0);
  const selecting = new Set(states.flatMap((each) => selectingServices(view, each)));
  if (selecting.size === 0 || (old && sameForServices(pod, old))) return [];
  return [...selecting].filter(isSelecting).map(objectKey);
});

/** True if a change of the pod, such as a restart count, does not matter to endpoints. */
function sameForServices(pod: Pod, old: Pod): boolean {
  const fingerprint = ({ metadata, spec, status }: Pod): string =>
    JSON.stringify([
      metadata.labels,
      metadata.deletionTimestamp !== undefined,
      spec.nodeName,
      spec.hostname,
      spec.subdomain,
      status?.podIP,
      status?.podIPs,
      status?.phase,
      getCondition(status?.conditions, 'Ready')?.status,
    ]);
  return fingerprint(pod) === fingerprint(old);
}
