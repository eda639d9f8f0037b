import { countSteps, getOwn, isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import { jsonKind } from '@trireme/schema';
import { goPrint } from '../errors/go-print.ts';
import { statusErrors } from '../errors/status-errors.ts';
import {
  asNewValue,
  deleteListPrefix,
  orderPrefix,
  patchDirective,
  retainKeys,
  retainKeysDirective,
  unknownDirective,
} from './directives.ts';
import { followsOrder, keyText, orderMerged, positionsOf } from './list-order.ts';
import { withinPatchLimit } from './patch-error.ts';
import type { FieldSchema, PatchSchema } from './patch-schema.ts';
import { type List, mergeLists } from './strategic-lists.ts';

/**
 * Applies a strategic merge patch. It differs from a merge patch in two points: lists merge by merge key or as sets, if
 * their type says so, and directives can replace, delete, order and retain values. Throws a StatusError 400, 413 or 422.
 * https://kubernetes.io/docs/tasks/manage-kubernetes-objects/update-api-object-kubectl-patch/
 */
export function applyStrategicMergePatch(document: JsonObject, patch: unknown, schema: PatchSchema): JsonObject {
  if (!isJsonObject(patch)) {
    const message = `json: cannot unmarshal ${jsonKind(patch)} into Go value of type map[string]interface {}`;
    throw statusErrors.badRequest(message);
  }
  return withinPatchLimit(() => mergeMap(document, patch, schema));
}

function listIn(value: JsonValue | undefined, what: string): List {
  if (Array.isArray(value)) return value;
  throw statusErrors.badRequest(`invalid patch format of ${what}`);
}

function isDirectiveElement(item: JsonValue): boolean {
  return isJsonObject(item) && item[patchDirective] !== undefined;
}

/**
 * The order of the server's list after the patch. As upstream, new elements take the places of deleted ones. So a
 * renamed container keeps its place.
 */
function serverOrder(existing: List, patched: List, mergeKey: string | undefined): List {
  if (mergeKey === undefined) return existing;
  const directives = patched.filter(isDirectiveElement);
  const gone = positionsOf(
    directives.filter((item) => isJsonObject(item) && item[patchDirective] === 'delete'),
    mergeKey,
  );
  const kept = existing.filter((item) => !gone.has(keyText(item, mergeKey)));
  const known = positionsOf(kept, mergeKey);
  const fresh = patched.filter((item) => !isDirectiveElement(item) && !known.has(keyText(item, mergeKey)));
  return [...kept, ...fresh].slice(0, existing.length);
}

/** Handles `$setElementOrder/NAME`: merges the list NAME and sorts it in that order. Undefined if there is no list. */
function mergeOrdered(
  old: JsonValue | undefined,
  patch: JsonObject,
  name: string,
  field: FieldSchema,
): List | undefined {
  const order = listIn(patch[orderPrefix + name], 'setElementOrder list');
  const [existing, patched] = [old, getOwn(patch, name)].map((list) =>
    list === undefined ? undefined : listIn(list, 'setElementOrder list'),
  );
  const key = field.mergeKey;
  if (key === undefined && order.some(isJsonObject)) {
    throw statusErrors.badRequest(`setElementOrder/${name}: the list has no merge key to order its elements by`);
  }
  const set = (patched ?? []).filter((item) => !isDirectiveElement(item));
  if (!followsOrder(set, order, key)) {
    const message = `The order in patch list:\n${goPrint(patched)}\n doesn't match $setElementOrder list:\n${goPrint(order)}\n`;
    throw statusErrors.unclassified(message);
  }
  if (!existing && !patched) return undefined;
  const merged = patched ? mergeListField(existing ?? [], patched, field) : (existing ?? []);
  return orderMerged(merged, order, serverOrder(existing ?? [], patched ?? [], key), key);
}

function mergeListField(original: List, patch: List, field: FieldSchema): List {
  if (field.strategy !== 'merge') return asNewValue(patch) as List;
  const element = field.schema.element;
  return mergeLists(original, patch, field.mergeKey, (a, b) => mergeMap(a, b, element));
}

/** The value of one field after the patch; undefined removes it. */
function mergeField(old: JsonValue | undefined, value: JsonValue, field: FieldSchema): JsonValue | undefined {
  if (value === null) return undefined;
  if (isJsonObject(old) && isJsonObject(value)) {
    return field.strategy === 'replace' ? asNewValue(value) : mergeMap(old, value, field.schema);
  }
  if (Array.isArray(value) && Array.isArray(old)) return mergeListField(old, value, field);
  return asNewValue(value);
}

function deleteFromList(old: JsonValue | undefined, gone: JsonValue): JsonValue | undefined {
  const values = positionsOf(listIn(gone, 'primitive list'), undefined);
  return Array.isArray(old) ? old.filter((item) => !values.has(keyText(item, undefined))) : old;
}

/** The result of a `$patch` directive that replaces or deletes the map; undefined if the patch has none. */
function replaced(patch: JsonObject): JsonObject | undefined {
  const { [patchDirective]: directive, ...rest } = patch;
  if (directive === undefined) return undefined;
  if (directive === 'delete') return {};
  if (directive !== 'replace') unknownDirective(directive, patch);
  return asNewValue(rest) as JsonObject;
}

function mergeMap(original: JsonObject, patch: JsonObject, schema: PatchSchema): JsonObject {
  const whole = replaced(patch);
  if (whole) return whole;
  const result = new Map(Object.entries(retainKeys(original, patch)));
  countSteps(result.size);
  const put = (name: string, value: JsonValue | undefined): void => {
    if (value === undefined) result.delete(name);
    else result.set(name, value);
  };
  const names = Object.keys(patch);
  const ordered = new Set(
    names.filter((key) => key.startsWith(orderPrefix)).map((key) => key.slice(orderPrefix.length)),
  );
  for (const name of ordered) {
    const list = mergeOrdered(result.get(name), patch, name, schema.field(name));
    if (list) put(name, list);
  }
  for (const name of names) {
    const value = patch[name];
    if (value === undefined || name === patchDirective || name === retainKeysDirective) continue;
    if (name.startsWith(orderPrefix) || ordered.has(name)) continue;
    if (name.startsWith(deleteListPrefix)) {
      const list = name.slice(deleteListPrefix.length);
      put(list, deleteFromList(result.get(list), value));
    } else put(name, mergeField(result.get(name), value, schema.field(name)));
  }
  return Object.fromEntries(result);
}
