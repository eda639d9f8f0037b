import type { ApiObject } from '@trireme/schema';
import { type Comparison, isSame } from './compare.ts';
import { equalFieldSets, isEmptyFieldSet, subtractFieldSets, unionFieldSets } from './field-set.ts';
import {
  decodeManagedFields,
  encodeManagedFields,
  isReset,
  type Managers,
  managerId,
  noManagers,
  withSets,
} from './managers.ts';
import { compareTracked, contentOf, type FieldTracking, managedBy, ownable, withManagedFields } from './tracking.ts';

/** Makes the manager of an update the only owner of the fields that it changed. */
export function claimChanges(managers: Managers, changes: Comparison, tracking: FieldTracking): Managers {
  const taken = unionFieldSets(changes.added, changes.modified);
  const left = withSets(managers, (_id, { set }) => subtractFieldSets(subtractFieldSets(set, taken), changes.removed));
  const mine = ownable(taken, tracking);
  if (isEmptyFieldSet(mine)) return left;
  const next = managedBy(tracking, 'Update', mine, tracking.nowIso);
  const id = managerId(next);
  const own = left.get(id);
  const set = own ? unionFieldSets(own.set, mine) : mine;
  // Most updates change only the values of fields that their manager has already.
  const before = managers.get(id);
  const entry =
    before?.entry?.time && equalFieldSets(set, before.set) ? { ...before.entry, time: next.time } : undefined;
  return new Map(left).set(id, { ...next, set, entry });
}

/**
 * The managers before the update: those that the client sent or, if it sent none or wrote a subresource, the stored
 * ones.
 */
function managersForUpdate(live: ApiObject | undefined, next: ApiObject, tracking: FieldTracking): Managers {
  if (!tracking.subresource) {
    if (isReset(next.metadata.managedFields)) return noManagers;
    const sent = decodeManagedFields(next.metadata.managedFields);
    if (sent && sent.size > 0) return sent;
  }
  return decodeManagedFields(live?.metadata.managedFields) ?? noManagers;
}

/**
 * Returns `next` with managedFields that record a create (no `live`), an update or a patch. `next` must be complete, as
 * it will be stored.
 */
export function trackUpdate<T extends ApiObject>(live: T | undefined, next: T, tracking: FieldTracking): T {
  const managers = managersForUpdate(live, next, tracking);
  // A stored object without managers gets none until the next apply.
  if (live && managers.size === 0) return withManagedFields(next, undefined);
  const content = contentOf(next);
  const changes = compareTracked(live ? contentOf(live) : {}, content, tracking);
  const tracked = isSame(changes) ? managers : claimChanges(managers, changes, tracking);
  return withManagedFields(next, encodeManagedFields(tracked));
}
