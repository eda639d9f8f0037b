import { hasFinalizer, objectKey } from '@trireme/api-machinery';
import { compareText, ipFamilyOf } from '@trireme/base';
import type { LoadBalancerIngress, Service, ServicePort } from '@trireme/schema/types/core/v1';

/** Keeps a Service until its addresses are free. Upstream's service controller uses the same. */
export const cleanupFinalizer = 'service.kubernetes.io/load-balancer-cleanup';

/** Services without a class are for this controller too. */
const loadBalancerClass = 'trireme.dev/load-balancer';

/** The addresses that a Service gets, or the event that says why it gets none. */
export type Assignment =
  | {
      readonly type: 'assigned';
      readonly ingress: readonly LoadBalancerIngress[];
      /** The node that has the addresses. Absent for addresses of nodes, and while no node is available. */
      readonly announcedBy?: string | undefined;
      /** Why these are not the addresses that the Service has asked for. */
      readonly warning?: string | undefined;
    }
  | { readonly type: 'pending'; readonly reason: string; readonly message: string };

export type Assignments = ReadonlyMap<Service, Assignment>;

/** True if this controller gives the Service addresses. */
export function wantsAddresses(service: Service): boolean {
  return service.spec.type === 'LoadBalancer' && hasOurClass(service) && !service.metadata.deletionTimestamp;
}

/** True if the Service had a load balancer and needs none any more. Controllers of other classes clean up after themselves. */
export function needsCleanup(service: Service): boolean {
  return hasFinalizer(service, cleanupFinalizer) && hasOurClass(service) && !wantsAddresses(service);
}

function hasOurClass({ spec }: Service): boolean {
  return (spec.loadBalancerClass ?? loadBalancerClass) === loadBalancerClass;
}

/** True if the field manager has set the finalizer. */
export function isMarkedBy(service: Service, manager: string): boolean {
  const own = service.metadata.managedFields?.filter((each) => each.manager === manager) ?? [];
  return (
    hasFinalizer(service, cleanupFinalizer) &&
    own.some(({ fieldsV1 }) => JSON.stringify(fieldsV1).includes(cleanupFinalizer))
  );
}

/** `problem` names the next step. */
export function refused(problem: string): Assignment {
  const message = `Error syncing load balancer: failed to ensure load balancer: ${problem}`;
  return { type: 'pending', reason: 'SyncLoadBalancerFailed', message };
}

export function ingressOf({ status }: Service): readonly LoadBalancerIngress[] {
  return status?.loadBalancer?.ingress ?? [];
}

/** '80/TCP'. */
export function portText({ port, protocol = 'TCP' }: Pick<ServicePort, 'port' | 'protocol'>): string {
  return `${port}/${protocol}`;
}

export function byAge(a: Service, b: Service): number {
  const rank = (each: Service): string => `${each.metadata.creationTimestamp} ${objectKey(each)}`;
  return compareText(rank(a), rank(b));
}

export function isOfFamily(address: string, family: string): boolean {
  return ipFamilyOf(address) === family;
}
