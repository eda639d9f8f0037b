import {
  addResources,
  compareQuantities,
  formatQuantity,
  type Resources,
  subtractResources,
  validResources,
  zeroQuantity,
} from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import type { ResourceQuota } from '@trireme/schema/types/core/v1';
import { isInScopes } from './measure-usage.ts';
import { type Meter, pickResources, type RelatedObjects } from './meter.ts';

/** A write, as a quota sees it. */
export interface CountedWrite {
  readonly meter: Meter;
  readonly object: ApiObject;
  /** Absent for a creation. */
  readonly old: ApiObject | undefined;
  /** A status reports use that exists already, so it is counted but never refused. */
  readonly isStatus: boolean;
  readonly nowMs: number;
  readonly related?: RelatedObjects | undefined;
}

/** Why the quota cannot count the object, or undefined. The texts are upstream's. */
export function quotaProblem(quota: ResourceQuota, { meter, object }: CountedWrite): string | undefined {
  const { name } = quota.metadata;
  const names = measuredNames(quota, meter);
  const missing = meter.missingFrom?.(object, names);
  if (missing !== undefined) return `failed quota: ${name}: ${missing}`;
  const used = quota.status?.used ?? {};
  if (names.every((one) => used[one] !== undefined)) return undefined;
  return `status unknown for quota: ${name}, resources: ${names.toSorted().join(',')}`;
}

/** True if the quota limits a resource that the object can use. */
export function countsObject(quota: ResourceQuota, meter: Meter, object: ApiObject): boolean {
  return measuredNames(quota, meter).length > 0 && isInScopes(quota, meter, object);
}

/** The names in the quota's limits that the meter measures. */
export function measuredNames({ status }: ResourceQuota, meter: Meter): readonly string[] {
  return Object.keys(status?.hard ?? {}).filter(meter.measures);
}

export type Charge =
  | { readonly type: 'unchanged' }
  | { readonly type: 'charged'; readonly used: Resources }
  | { readonly type: 'exceeded'; readonly message: string };

/** Adds what the write needs more than before to the usage in the quota's status. */
export function chargeQuota(quota: ResourceQuota, write: CountedWrite): Charge {
  const hard = validResources(quota.status?.hard);
  const used = validResources(quota.status?.used);
  const requested = pickResources(addedUsage(quota, write), (name) => hard.has(name));
  if (requested.size === 0) return { type: 'unchanged' };
  const next = addResources(used, requested);
  const exceeded = [...requested.keys()].filter(
    (name) => compareQuantities(next.get(name) ?? zeroQuantity, hard.get(name) ?? zeroQuantity) > 0,
  );
  if (exceeded.length === 0 || write.isStatus) return { type: 'charged', used: next };
  const text = (resources: Resources): string =>
    exceeded
      .toSorted()
      .map((name) => `${name}=${formatQuantity(resources.get(name) ?? zeroQuantity)}`)
      .join(',');
  const { name } = quota.metadata;
  const message = `exceeded quota: ${name}, requested: ${text(requested)}, used: ${text(used)}, limited: ${text(hard)}`;
  return { type: 'exceeded', message };
}

/** Usage that an update frees is subtracted by the next count of the whole namespace. */
function addedUsage(quota: ResourceQuota, { meter, object, old, nowMs, related }: CountedWrite): Resources {
  const usage = meter.usageOf(object, nowMs, related);
  const before = old && countsObject(quota, meter, old) ? meter.usageOf(old, nowMs, related) : new Map();
  return new Map([...subtractResources(usage, before)].filter(([, { nanos }]) => nanos > 0n));
}
