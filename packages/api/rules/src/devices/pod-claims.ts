import type { Container, Pod } from '@trireme/schema/types/core/v1';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';

/** Keeps a claim while the scheduler's allocation is in it. A claim without it keeps its allocation after its last pod. */
export const allocationFinalizer = 'resource.kubernetes.io/delete-protection';
/** On a claim from a template: the name of the entry in the pod's `spec.resourceClaims`. */
export const podClaimAnnotation = 'resource.kubernetes.io/pod-claim-name';
/** The most entries in `status.reservedFor`. */
export const maxConsumers = 256;

export interface DeviceClaimName {
  /** The name in the pod's `spec.resourceClaims`. Empty for the claim of its extended resources. */
  readonly entry: string;
  /** Of the ResourceClaim. Undefined until the claim is created from its template. */
  readonly name: string | undefined;
  /** The claim was made for this pod, so the pod must own it. */
  readonly isGenerated: boolean;
}

/** The claims that a pod needs. An entry whose status names no claim needs none. */
export function deviceClaimsOf({ spec, status }: Pod): readonly DeviceClaimName[] {
  const own = (spec.resourceClaims ?? []).flatMap(({ name: entry, resourceClaimName }): DeviceClaimName[] => {
    if (resourceClaimName) return [{ entry, name: resourceClaimName, isGenerated: false }];
    const made = status?.resourceClaimStatuses?.find(({ name }) => name === entry);
    return made && !made.resourceClaimName ? [] : [{ entry, name: made?.resourceClaimName, isGenerated: true }];
  });
  const extended = status?.extendedResourceClaimStatus?.resourceClaimName;
  return extended ? [...own, { entry: '', name: extended, isGenerated: true }] : own;
}

export interface ClaimUse {
  readonly claimName: string;
  /** Absent: the devices of all requests. */
  readonly request: string | undefined;
  /** The name in `allocatedResourcesStatus`. Absent for an extended resource. */
  readonly statusName?: string;
}

/** The parts of the pod's claims that one container gets. */
export function claimUsesOf(pod: Pod, container: Pick<Container, 'name' | 'resources'>): readonly ClaimUse[] {
  const claims = deviceClaimsOf(pod);
  const own = (container.resources?.claims ?? []).flatMap(({ name, request }) => {
    const claimName = claims.find(({ entry }) => entry === name)?.name;
    const statusName = request ? `claim:${name}/${request}` : `claim:${name}`;
    return claimName ? [{ claimName, request: request || undefined, statusName }] : [];
  });
  const { resourceClaimName: claimName = '', requestMappings = [] } = pod.status?.extendedResourceClaimStatus ?? {};
  const mapped = requestMappings.filter(({ containerName }) => containerName === container.name);
  return [...own, ...mapped.map(({ requestName }) => ({ claimName, request: requestName }))];
}

/** True for an extended resource that the pod gets from a claim, and not from a device plugin. */
export function isServedByClaim({ status }: Pod, resource: string): boolean {
  return (
    status?.extendedResourceClaimStatus?.requestMappings.some(({ resourceName }) => resourceName === resource) ?? false
  );
}

export function isReservedForPod({ status }: ResourceClaim, { metadata }: Pod): boolean {
  return status?.reservedFor?.some(({ uid }) => uid === metadata.uid) ?? false;
}

export function withConsumer(claim: ResourceClaim, pod: Pod): ResourceClaim {
  if (isReservedForPod(claim, pod)) return claim;
  const { name, uid = '' } = pod.metadata;
  const reservedFor = [...(claim.status?.reservedFor ?? []), { resource: 'pods', name, uid }];
  return { ...claim, status: { ...claim.status, reservedFor } };
}

/** With its last consumer, a claim loses the devices that the scheduler gave it. */
export function withoutConsumers(claim: ResourceClaim, uids: readonly (string | undefined)[]): ResourceClaim {
  const { reservedFor = [], ...rest } = claim.status ?? {};
  const left = reservedFor.filter(({ uid }) => !uids.includes(uid));
  if (left.length > 0) return { ...claim, status: { ...rest, reservedFor: left } };
  return { ...claim, status: claim.metadata.finalizers?.includes(allocationFinalizer) ? {} : rest };
}
