/**
 * Dynamic resource allocation as pure functions: which claims a pod has, which devices suit a request, and a bounded search for
 * devices that satisfy several claims on one node. https://kubernetes.io/docs/concepts/scheduling-eviction/dynamic-resource-allocation/
 *
 * @example
 * import { allocate, createInventory, usageOf } from '@trireme/rules/devices';
 *
 * const supply = { inventory: createInventory(slices, taintRules), usage: usageOf(allClaims), classes };
 * const outcome = allocate([claim], node, supply);
 * if (outcome.type === 'allocated') console.log(outcome.allocations[0]?.devices?.results);
 */
export { allocate, defaultMaxSteps } from './allocate.ts';
export { alternativesOf } from './alternatives.ts';
export { bindingStateOf } from './binding-state.ts';
export { type DeviceSupply, objectionTo } from './candidates.ts';
export { deviceIdOf } from './device-name.ts';
export { compileSelector } from './device-selector.ts';
export { deviceEvictionMs, ruleSelects } from './device-taints.ts';
export {
  extendedClaimOf,
  isExtendedClaim,
  resourcesOfClasses,
} from './extended-resources.ts';
export { createInventory, type Inventory } from './inventory.ts';
export {
  allocationFinalizer,
  type ClaimUse,
  claimUsesOf,
  type DeviceClaimName,
  deviceClaimsOf,
  isReservedForPod,
  isServedByClaim,
  maxConsumers,
  podClaimAnnotation,
  withConsumer,
  withoutConsumers,
} from './pod-claims.ts';
export { overusedDevice, usageOf } from './usage.ts';
