import {
  addResources,
  type GroupResource,
  groupResourceText,
  quantityOf,
  type Resources,
} from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import type { Pod, ScopedResourceSelectorRequirement } from '@trireme/schema/types/core/v1';
import type { DeviceClass } from '@trireme/schema/types/resource/v1';

/** A part of the objects of a namespace: `{ scopeName: 'PriorityClass', operator: 'In', values: ['high'] }`. */
export type ScopeSelector = ScopedResourceSelectorRequirement;

/** Other objects on which the usage of a ResourceClaim depends. */
export interface RelatedObjects {
  deviceClasses(): readonly DeviceClass[];
  /** In the namespace of the quota. */
  pod(name: string): Pod | undefined;
}

/** Measures how much the objects of one resource use of a quota. */
export interface Meter<T = ApiObject> {
  /** True for a name in `spec.hard` that this meter can measure. */
  measures(name: string): boolean;
  usageOf(object: T, nowMs: number, related?: RelatedObjects): Resources;
  /** Absent: the objects belong to no scope, so a quota with scopes ignores them. */
  isInScope?(object: T, selector: ScopeSelector): boolean;
  /** What the object must specify before a quota of these names can count it. */
  missingFrom?(object: T, names: readonly string[]): string | undefined;
}

export const one = quantityOf(1);

/** `count/deployments.apps`, the number of objects in the store. */
export function countName(ref: GroupResource): string {
  return `count/${groupResourceText(ref)}`;
}

/** Measures the number of objects only, under one or several names. */
export function countMeter(...names: readonly string[]): Meter {
  const usage = new Map(names.map((name) => [name, one]));
  return { measures: (name) => usage.has(name), usageOf: () => usage };
}

/** The amounts of these names only. */
export function pickResources(resources: Resources, isPicked: (name: string) => boolean): Resources {
  return new Map([...resources].filter(([name]) => isPicked(name)));
}

export function sumOf(parts: readonly Resources[]): Resources {
  return parts.reduce(addResources, new Map());
}

/** Whether a selector of names, such as that of priority classes, accepts an object that has these names. */
export function selectsNames({ operator, values = [] }: ScopeSelector, names: readonly string[]): boolean {
  switch (operator) {
    case 'Exists':
      return names.length > 0;
    case 'DoesNotExist':
      return names.length === 0;
    case 'In':
      return names.some((name) => values.includes(name));
    case 'NotIn':
      return names.length === 0 || names.some((name) => !values.includes(name));
  }
}
