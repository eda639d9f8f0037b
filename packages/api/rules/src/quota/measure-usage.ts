import { addQuantities, type GroupResource, type Quantity, type Resources, zeroQuantity } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import type { ResourceQuota } from '@trireme/schema/types/core/v1';
import type { Meter, RelatedObjects, ScopeSelector } from './meter.ts';
import { countedResources, meterOf } from './meters.ts';

/** Whether the quota counts the object, by its scopes alone. */
export function isInScopes(quota: ResourceQuota, meter: Meter, object: ApiObject): boolean {
  return scopesOf(quota).every((selector) => meter.isInScope?.(object, selector) ?? false);
}

export function scopesOf({ spec }: ResourceQuota): readonly ScopeSelector[] {
  const simple = (spec.scopes ?? []).map((scopeName) => ({ scopeName, operator: 'Exists' }) as ScopeSelector);
  return [...simple, ...(spec.scopeSelector?.matchExpressions ?? [])];
}

/**
 * Adds up what a namespace uses of each name in the quota's `spec.hard`. `objectsOf` lists the objects of the namespace,
 * and returns undefined for a resource that is not served; its names are then missing from the result.
 */
export function measureUsage(
  quota: ResourceQuota,
  objectsOf: (ref: GroupResource) => readonly ApiObject[] | undefined,
  nowMs: number,
  related?: RelatedObjects,
): Resources {
  const names = Object.keys(quota.spec.hard ?? {});
  // One map for all objects, because a namespace can have thousands and is counted often.
  const usage = new Map<string, Quantity>();
  for (const ref of countedResources(names)) {
    const meter = meterOf(ref);
    const objects = objectsOf(ref);
    if (!meter || !objects) continue;
    for (const name of names) if (meter.measures(name) && !usage.has(name)) usage.set(name, zeroQuantity);
    for (const object of objects) {
      if (!isInScopes(quota, meter, object)) continue;
      for (const [name, amount] of meter.usageOf(object, nowMs, related)) {
        const before = usage.get(name);
        if (before) usage.set(name, addQuantities(before, amount));
      }
    }
  }
  return usage;
}
