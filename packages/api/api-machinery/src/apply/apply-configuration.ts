import { compareText, equalJson, isJsonObject, type JsonObject, type Pausable } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { parseJson, ReportLimit } from '@trireme/schema';
import type { StatusCause } from '@trireme/schema/types/meta/v1';
import { goQuote } from '../errors/go-quote.ts';
import type { StatusError } from '../errors/status-error.ts';
import { statusErrors } from '../errors/status-errors.ts';
import { canonicalJson } from '../object/template-hash.ts';
import type { Comparison } from './compare.ts';
import { compareValues } from './compare.ts';
import type { FieldSet } from './field-set.ts';
import {
  emptyFieldSet,
  fieldPathsOf,
  intersectFieldSets,
  isEmptyFieldSet,
  subtractFieldSets,
  subtractFieldSetsDeep,
  unionFieldSets,
  unionOfAll,
} from './field-set.ts';
import { fieldPathText } from './fields-v1.ts';
import type { Managed } from './managers.ts';
import {
  decodeManagedFields,
  encodeManagedFields,
  type Managers,
  managerId,
  noManagers,
  withSets,
} from './managers.ts';
import { mergeValues, removeItems } from './merge-values.ts';
import type { Shape } from './shape.ts';
import { toFieldSet, withNamedFields } from './to-field-set.ts';
import { claimChanges } from './track-update.ts';
import {
  compareTracked,
  contentOf,
  type FieldTracking,
  managedBy,
  ownable,
  unownedFields,
  withManagedFields,
} from './tracking.ts';

/** The annotation in which client-side apply keeps the configuration that it applied last. */
const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';

/** The fields of an applied configuration that another manager owns. */
interface Conflict {
  readonly owner: Managed;
  readonly set: FieldSet;
}

/** The field manager of the CustomResourceDefinitions that a cluster creates itself. Any apply takes its fields without a conflict. */
export const builtInManager = 'gateway-definitions-controller';

/** The managers before an apply. All fields of an object without managers get the manager `before-first-apply`. */
function managersForApply(live: ApiObject | undefined, tracking: FieldTracking): Managers {
  if (!live) return noManagers;
  const stored = decodeManagedFields(live.metadata.managedFields) ?? noManagers;
  if (stored.size > 0) return stored;
  const before = { ...tracking, manager: 'before-first-apply' };
  return claimChanges(noManagers, compareTracked({}, contentOf(live), before), before);
}

function conflictsOf(managers: Managers, me: string, changes: Comparison): readonly Conflict[] {
  const changed = unionFieldSets(changes.modified, changes.added);
  return [...managers].flatMap(([id, owner]) => {
    const set = id === me || owner.manager === builtInManager ? emptyFieldSet : intersectFieldSets(owner.set, changed);
    return isEmptyFieldSet(set) ? [] : [{ owner, set }];
  });
}

/** The conflicts without the fields that the same client set by client-side apply. */
function unexplained(
  conflicts: readonly Conflict[],
  live: ApiObject | undefined,
  tracking: FieldTracking,
): readonly Conflict[] {
  if (conflicts.length === 0 || !live || tracking.manager !== 'kubectl') return conflicts;
  const allowed = allowedByLastApplied(live, tracking.shape);
  return conflicts
    .map(({ owner, set }) => ({ owner, set: subtractFieldSets(set, allowed) }))
    .filter(({ set }) => !isEmptyFieldSet(set));
}

/**
 * Server-side apply: merges a manager's configuration into the live object. Removes fields that the manager applied
 * before and now leaves out, unless another manager owns them. Pass the configuration as the client sent it, because a
 * manager also owns the zeros and empty maps that it sets, and check it with `checkConfiguration` first. Throws a
 * StatusError 409 if another manager owns a changed field and `force` is false. The result may contain nulls, and still
 * needs decoding, defaults and validation.
 * https://kubernetes.io/docs/reference/using-api/server-side-apply/
 */
export function* applyConfiguration(
  live: ApiObject | undefined,
  config: ApiObject,
  tracking: FieldTracking & { readonly force: boolean },
): Pausable<ApiObject> {
  const { shape } = tracking;
  const applied = config as unknown as JsonObject;
  const content = live ? contentOf(live) : {};
  const managers = managersForApply(live, tracking);
  yield;
  // Pruning needs the unowned fields, such as the name, to keep metadata. They are removed from the set afterwards.
  const set = subtractFieldSetsDeep(toFieldSet(applied, shape), tracking.resetFields ?? emptyFieldSet);
  const mine = managedBy(tracking, 'Apply', set, tracking.nowIso);
  const me = managerId(mine);
  const last = managers.get(me);
  const withMine = new Map(managers).set(me, mine);
  yield;
  const merged = mergeValues(content, applied, shape) as JsonObject;
  yield;
  const lastSet = last ? ownable(last.set, tracking) : emptyFieldSet;
  // An applier that still sets all of its fields removes none.
  const isKept = isEmptyFieldSet(subtractFieldSets(lastSet, set));
  const next = isKept ? merged : prune(merged, withMine, lastSet, shape);
  yield;
  const changes = compareTracked(content, next, tracking);
  yield;
  const conflicts = conflictsOf(withMine, me, changes);
  const open = tracking.force ? [] : unexplained(conflicts, live, tracking);
  if (open.length > 0) throw conflictError(open);
  const lost = unionFieldSets(changes.removed, unionFieldSets(changes.modified, changes.added));
  const owned = withSets(withMine, (id, managed) => subtractFieldSets(managed.set, id === me ? unownedFields : lost));
  const own = owned.get(me);
  // The time of an entry is that of its last change. An apply that changes nothing keeps it.
  const unchanged = live !== undefined && equalJson(content, next);
  const timed = unchanged && own ? new Map(owned).set(me, { ...own, time: last?.time }) : owned;
  yield;
  const object = withManagedFields(next as unknown as ApiObject, encodeManagedFields(timed));
  return withLastApplied(object, config, tracking.manager);
}

/**
 * Removes the fields that the applier set last time but not this time, unless another manager owns them. `managers`
 * already has the applier's new set.
 */
function prune(merged: JsonObject, managers: Managers, last: FieldSet, shape: Shape): JsonObject {
  if (isEmptyFieldSet(last)) return merged;
  const named = (set: FieldSet): FieldSet => withNamedFields(set, shape);
  const without = (set: FieldSet): JsonObject => removeItems(merged, set, shape) as JsonObject;
  const setOf = (object: JsonObject): FieldSet => named(toFieldSet(object, shape));
  const all = setOf(merged);
  const lastNamed = named(last);

  const pruned = without(lastNamed);
  // Removing a parent also removed its children. Restore the children that a manager owns.
  const owned = unionOfAll([...managers.values()].map(({ set }) => set));
  const keep = unionFieldSets(setOf(pruned), named(owned));
  const restored = without(subtractFieldSets(all, keep));
  // Also keep fields without a manager, except those that the applier itself owned.
  const gone = intersectFieldSets(subtractFieldSets(all, setOf(restored)), lastNamed);
  return without(gone);
}

/** True until another manager writes the versions of a definition that the cluster has created. */
export function isBuiltInDefinition({ metadata }: ApiObject): boolean {
  const owners = (metadata.managedFields ?? []).filter(({ fieldsV1 }) => {
    const { 'f:spec': spec = {} } = (fieldsV1 ?? {}) as { readonly 'f:spec'?: object };
    return 'f:versions' in spec;
  });
  return owners.length > 0 && owners.every(({ manager }) => manager === builtInManager);
}

function ownerText({ manager, operation, apiVersion, subresource }: Managed): string {
  const named = subresource === '' ? goQuote(manager) : `${goQuote(manager)} with subresource ${goQuote(subresource)}`;
  return operation === 'Update' ? `${named} using ${apiVersion}` : named;
}

function fieldTexts(set: FieldSet, owner: string, limit: ReportLimit): readonly string[] {
  const texts: string[] = [];
  for (const path of fieldPathsOf(set)) {
    if (limit.isReached) break;
    limit.count([owner, ...path]);
    texts.push(fieldPathText(path));
  }
  return texts;
}

/** The Status 409 of server-side apply, with a cause for each field. */
function conflictError(conflicts: readonly Conflict[]): StatusError {
  const limit = new ReportLimit();
  const found = conflicts
    .map(({ owner, set }) => ({ owner: ownerText(owner), fields: fieldTexts(set, ownerText(owner), limit) }))
    .filter(({ fields }) => fields.length > 0)
    .sort((a, b) => compareText(a.owner, b.owner));
  const causes: readonly StatusCause[] = found.flatMap(({ owner, fields }) =>
    fields.map((field) => ({ reason: 'FieldManagerConflict', message: `conflict with ${owner}`, field })),
  );
  const [first] = found;
  const message =
    causes.length === 1 && first
      ? `Apply failed with 1 conflict: conflict with ${first.owner}: ${first.fields.join()}`
      : `Apply failed with ${causes.length} conflicts: ${found
          .flatMap(({ owner, fields }) => [`conflicts with ${owner}:`, ...fields.map((field) => `- ${field}`)])
          .join('\n')}`;
  return statusErrors.applyConflict(causes, message);
}

function lastAppliedOf(live: ApiObject): JsonObject | undefined {
  const text = live.metadata.annotations?.[lastAppliedAnnotation];
  if (text === undefined) return undefined;
  try {
    const { value } = parseJson(text);
    return isJsonObject(value) && value.apiVersion === live.apiVersion ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The fields whose values are still those of the last client-side apply. They cause no conflicts when a user changes
 * from client-side to server-side apply.
 */
function allowedByLastApplied(live: ApiObject, shape: Shape): FieldSet {
  const last = lastAppliedOf(live);
  if (!last) return emptyFieldSet;
  const { added, removed, modified } = compareValues(last, live as unknown as JsonObject, shape);
  return [added, removed, modified].reduce(subtractFieldSets, toFieldSet(last, shape));
}

/** Updates the annotation when kubectl uses server-side apply, so that users can return to client-side apply. */
function withLastApplied(object: ApiObject, config: ApiObject, manager: string): ApiObject {
  if (manager !== 'kubectl' || !object.metadata.annotations?.[lastAppliedAnnotation]) return object;
  const { annotations, ...metadata } = config.metadata;
  const { [lastAppliedAnnotation]: _own, ...others } = annotations ?? {};
  const text = `${canonicalJson({ ...config, metadata: annotations ? { ...metadata, annotations: others } : metadata })}\n`;
  return {
    ...object,
    metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [lastAppliedAnnotation]: text } },
  };
}
