import { isControlledBy, matchesNodeSelector, objectKey } from '@trireme/api-machinery';
import { CodedError, remember } from '@trireme/base';
import {
  allocate,
  alternativesOf,
  createInventory,
  defaultMaxSteps,
  deviceClaimsOf,
  extendedClaimOf,
  type Inventory,
  isReservedForPod,
  maxConsumers,
  resourcesOfClasses,
  usageOf,
} from '@trireme/rules/devices';
import { deviceclasses, devicetaintrules, resourceclaims, resourceslices } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { DeviceTaintRule, ResourceClaim, ResourceSlice } from '@trireme/schema/types/resource/v1';
import type { NodeInfo } from '../../framework/node-info.ts';
import type { ObjectReader } from '../../framework/reserved-objects.ts';
import { requestsOfPod } from '../../framework/resources.ts';

/** The stored claims that the pod's specification names, or why the pod must wait for one. */
export function storedClaimsOf(pod: Pod, objects: ObjectReader): readonly ResourceClaim[] | string {
  const { namespace, uid } = pod.metadata;
  const claims = new Set<ResourceClaim>();
  for (const { entry, name, isGenerated } of deviceClaimsOf(pod)) {
    if (!entry) continue;
    if (!name) return `pod "${objectKey(pod)}": ResourceClaim not created yet`;
    const claim = objects.get(resourceclaims, name, namespace);
    if (!claim) return `could not find ResourceClaim "${namespace}/${name}"`;
    if (claim.metadata.deletionTimestamp) return `resourceclaim "${name}" is being deleted`;
    if (isGenerated && !isControlledBy(claim, uid)) {
      return `ResourceClaim ${objectKey(claim)} was not created for Pod ${objectKey(pod)} (Pod is not owner)`;
    }
    claims.add(claim);
  }
  return [...claims];
}

/** The pod's extended resources that a device class provides, each with its class. */
export function classResourcesOf(pod: Pod, objects: ObjectReader): ReadonlyMap<string, string> {
  return resourcesOfClasses(requestsOfPod(pod), () => objects.list(deviceclasses));
}

/** False for most pods. It takes no lookup for a pod without claims and extended resources. */
export function wantsDevices(pod: Pod, objects: ObjectReader): boolean {
  return !!pod.spec.resourceClaims?.length || classResourcesOf(pod, objects).size > 0;
}

/** The claim for the resources that the node does not have from a device plugin. */
export function extendedClaimOn(pod: Pod, { allocatable }: NodeInfo, objects: ObjectReader) {
  const wanted = [...classResourcesOf(pod, objects)].filter(([resource]) => !allocatable.get(resource));
  return wanted.length > 0 ? extendedClaimOf(pod, new Map(wanted)) : undefined;
}

/** Claims whose devices are chosen, and not yet stored. Pods that share a claim plan the same devices. */
function plannedClaims(objects: ObjectReader): ReadonlyMap<string, ResourceClaim> {
  const isOpen = ({ metadata: { name, namespace }, status }: ResourceClaim): boolean =>
    !!status?.allocation && !objects.get(resourceclaims, name, namespace)?.status?.allocation;
  return new Map((objects.planned?.(resourceclaims) ?? []).filter(isOpen).map((claim) => [objectKey(claim), claim]));
}

const inventoriesOf = remember((slices: readonly ResourceSlice[]) =>
  remember((rules: readonly DeviceTaintRule[]) => createInventory(slices, rules)),
);

export function inventoryOf(objects: ObjectReader): Inventory {
  return inventoriesOf(objects.list(resourceslices))(objects.list(devicetaintrules));
}

/** All claims of a pod with their allocations if it runs on a node, or the reason why it cannot. */
export type ClaimsOn = (node: NodeInfo) => readonly ResourceClaim[] | string;

/** After so many searches without an end, the searches on further nodes get few steps. */
const maxLongSearches = 4;

/**
 * Prepares the allocation of a pod's claims, or returns the reason why no node can have them. The result throws if a selector
 * fails: as upstream's scheduler, this one then places the pod on no node.
 */
export function prepareAllocation(pod: Pod, objects: ObjectReader): ClaimsOn | string {
  const stored = storedClaimsOf(pod, objects);
  if (typeof stored === 'string') return stored;
  const planned = plannedClaims(objects);
  const withPlan = (claim: ResourceClaim): ResourceClaim => planned.get(objectKey(claim)) ?? claim;
  const classes = objects.list(deviceclasses);
  const own = stored.map(withPlan);
  for (const claim of own) {
    const { allocation, reservedFor = [] } = claim.status ?? {};
    if (reservedFor.length >= maxConsumers && !isReservedForPod(claim, pod)) return 'resourceclaim in use';
    const requests = allocation ? [] : (claim.spec.devices?.requests ?? []).flatMap(alternativesOf);
    const lost = requests.find((each) => !classes.some(({ metadata }) => metadata.name === each.deviceClassName));
    if (lost) return `request ${lost.name}: device class ${lost.deviceClassName} does not exist`;
  }
  const usage = usageOf([...objects.list(resourceclaims), ...planned.values()]);
  const supply = { inventory: inventoryOf(objects), usage, classes };
  let longSearches = 0;

  const allocateOn: ClaimsOn = (info) => {
    const extended = extendedClaimOn(pod, info, objects)?.claim;
    const earlier = extended && objects.get(resourceclaims, extended.metadata.name, pod.metadata.namespace);
    const claims = extended ? [...own, earlier ?? extended] : own;
    const selectors = claims.flatMap(({ status }) => status?.allocation?.nodeSelector ?? []);
    if (!selectors.every((each) => matchesNodeSelector(each, info.node)))
      return 'resourceclaim not available on the node';
    const open = claims.filter(({ status }) => !status?.allocation);
    const steps = longSearches < maxLongSearches ? defaultMaxSteps : defaultMaxSteps / 20;
    const outcome = allocate(open, info.node, supply, steps);
    if (outcome.type === 'error')
      throw new CodedError('selector-failed', `running "DynamicResources" filter plugin: ${outcome.message}`);
    if (outcome.type === 'none') return 'cannot allocate all claims';
    if (outcome.type === 'gave-up') {
      longSearches++;
      return 'timed out trying to allocate devices';
    }
    return claims.map((claim) => {
      const allocation = outcome.allocations[open.indexOf(claim)];
      return allocation ? { ...claim, status: { allocation } } : claim;
    });
  };
  // The answer does not depend on the pods of the node, which a preemption removes one by one.
  const answerOf = remember((_: NodeInfo['node']): { claims?: ReturnType<ClaimsOn> } => ({}));
  return (info) => {
    const answer = answerOf(info.node);
    answer.claims ??= allocateOn(info);
    return answer.claims;
  };
}
