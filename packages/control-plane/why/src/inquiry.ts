import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { Finding } from './finding.ts';
import { missingObject } from './missing.ts';
import { collect, get, type Reading } from './reads.ts';

export interface ExplainOptions {
  readonly nowMs: number;
  /** The scheduler's plugins cannot pause, so they run only if they need at most about so many microseconds. Default: no limit. */
  readonly maxSchedulingCost?: number | undefined;
  /** Only faults matter, so a pod that runs gets no scores of nodes. */
  readonly isScan?: boolean | undefined;
}

/** The context in which one object of a chain is explained. */
export interface Inquiry extends ExplainOptions {
  /** True for the object in question, false for its possible causes. */
  readonly isSubject: boolean;
  /** The finding about another object. Empty if that object is fine, or is already part of this chain. */
  follow(object: ApiObject): Reading<readonly Finding[]>;
}

/** As `follow`, for a reference that may lead to nothing. */
export function* followName(
  inquiry: Inquiry,
  ref: ResourceRef<ApiObject>,
  name: string,
  namespace?: string,
): Reading<readonly Finding[]> {
  const object = yield* get(ref, name, namespace);
  if (object === 'absent') return [yield* missingObject(ref, name, ref.namespaced ? namespace : undefined)];
  return object ? yield* inquiry.follow(object) : [];
}

const maxGroups = 3;

/** Groups objects by their status, and follows one object of each of the largest groups. */
export function followGroups<T extends ApiObject>(
  inquiry: Inquiry,
  objects: readonly T[],
  statusOf: (object: T) => string,
): Reading<readonly Finding[]> {
  const groups = [...Map.groupBy(objects, statusOf).values()].sort((a, b) => b.length - a.length);
  return collect(groups.slice(0, maxGroups), function* ([first, ...others]) {
    const findings = first ? yield* inquiry.follow(first) : [];
    return findings.map((finding) => (others.length > 0 ? { ...finding, alike: others.length } : finding));
  });
}
