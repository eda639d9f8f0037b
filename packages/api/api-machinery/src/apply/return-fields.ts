import type { ApiObject } from '@trireme/schema';
import type { ManagedFieldsEntry } from '@trireme/schema/types/meta/v1';
import {
  emptyFieldSet,
  type FieldSet,
  fieldSetOf,
  fieldSetOfPaths,
  intersectFieldSets,
  subtractFieldSets,
  unionFieldSets,
  unionOfAll,
} from './field-set.ts';
import { decodeManagedFields, encodeManagedFields, type Managed, managerId } from './managers.ts';

/** True for the field managers of `blame`, `undelete` and the dashboard. */
export function isRepairManager({ manager = '' }: Pick<ManagedFieldsEntry, 'manager'>): boolean {
  return /^trireme-(blame|dashboard|undelete)$/.test(manager);
}

const managersOf = ({ metadata }: Pick<ApiObject, 'metadata'>): readonly Managed[] => [
  ...(decodeManagedFields(metadata.managedFields)?.values() ?? []),
];
const fieldsOf = (managers: readonly Managed[]): FieldSet => unionOfAll(managers.map(({ set }) => set));

/**
 * The managedFields of a repaired object, such that the repair causes no conflict in a later apply. A field returns to its manager in
 * `former`. If it had none or several, it gets none: then every apply may set it, and none removes it. Undefined if nothing changes.
 */
export function managersAfterRepair(
  repaired: ApiObject,
  former: Pick<ApiObject, 'metadata'>,
): readonly ManagedFieldsEntry[] | undefined {
  const present = managersOf(repaired);
  const repairs = present.filter(isRepairManager);
  const owners = managersOf(former).filter((each) => !isRepairManager(each) && each.subresource !== 'status');
  const isApplied = [...present, ...owners].some(({ operation, subresource }) => operation === 'Apply' && !subresource);
  if (!repairs[0] || (owners.length === 0 && !isApplied)) return undefined;
  const heirs = owners.filter(({ operation }) => !isApplied || operation === 'Apply');
  const taken = fieldsOf(repairs);
  const next = new Map(present.filter((each) => !isRepairManager(each)).map((each) => [managerId(each), each]));
  for (const heir of heirs) {
    const own = unionFieldSets(intersectFieldSets(taken, heir.set), replacements(taken, heir.set, fieldsOf(present)));
    const share = subtractFieldSets(own, fieldsOf(heirs.filter((other) => other !== heir)));
    const known = next.get(managerId(heir)) ?? { ...heir, set: emptyFieldSet };
    next.set(managerId(heir), { ...known, set: unionFieldSets(known.set, share), entry: undefined });
  }
  // `why` learns the keys of a Secret from its managers. This entry tells it that some keys have none.
  if (repaired.kind === 'Secret' && subtractFieldSets(taken, fieldsOf([...next.values()])).children.has('f:data'))
    next.set(managerId(repairs[0]), { ...repairs[0], set: fieldSetOfPaths([['f:data']]), entry: undefined });
  return encodeManagedFields(next);
}

/**
 * The new fields that stand in place of an owner's: another port, another kind of probe, the settings of another `type`. The
 * owner's apply must remove them, because both together are invalid. The fields right below `spec` are independent of each other.
 */
function replacements(taken: FieldSet, owned: FieldSet, present: FieldSet, depth = 0): FieldSet {
  const isReplaced =
    depth > 1 &&
    [...owned.children.keys()].some(
      (key) => !present.children.has(key) || (key === 'f:type' && taken.children.has(key)),
    );
  const children = [...taken.children].map(([key, child]) => {
    const inner = owned.children.get(key);
    if (!inner) return [key, isReplaced ? child : emptyFieldSet] as const;
    return [key, replacements(child, inner, present.children.get(key) ?? emptyFieldSet, depth + 1)] as const;
  });
  return fieldSetOf(false, children);
}
