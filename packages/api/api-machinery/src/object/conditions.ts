import { getOwn } from '@trireme/base';

/** The fields that all condition types of the API have. */
export interface ConditionLike {
  readonly type: string;
  readonly status: string;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly lastTransitionTime?: string | undefined;
}

export function getCondition<C extends ConditionLike>(
  conditions: readonly C[] | undefined,
  type: string,
): C | undefined {
  return conditions?.find((condition) => condition.type === type);
}

export function isConditionTrue(conditions: readonly ConditionLike[] | undefined, type: string): boolean {
  return getCondition(conditions, type)?.status === 'True';
}

function sameFields(a: ConditionLike, b: ConditionLike): boolean {
  const left: Record<string, unknown> = { ...a };
  return (
    Object.entries(b).every(([key, value]) => getOwn(left, key) === value) &&
    Object.keys(b).length === Object.keys(a).length
  );
}

/**
 * Replaces the condition of the same type, or appends a new one. Sets lastTransitionTime to `nowIso` only if the status
 * changed. Returns the same list if nothing changed.
 */
export function setCondition<C extends ConditionLike>(
  conditions: readonly C[] | undefined,
  condition: C,
  nowIso: string,
): readonly C[] {
  const all = conditions ?? [];
  const at = all.findIndex(({ type }) => type === condition.type);
  const old = all[at];
  const lastTransitionTime =
    old && old.status === condition.status
      ? (old.lastTransitionTime ?? nowIso)
      : (condition.lastTransitionTime ?? nowIso);
  const next: C = { ...condition, lastTransitionTime };
  if (!old) return [...all, next];
  return sameFields(old, next) ? all : all.with(at, next);
}

export function removeCondition<C extends ConditionLike>(
  conditions: readonly C[] | undefined,
  type: string,
): readonly C[] {
  const all = conditions ?? [];
  return all.some((condition) => condition.type === type) ? all.filter((condition) => condition.type !== type) : all;
}
