import { isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import { goPrint } from '../errors/go-print.ts';
import { statusErrors } from '../errors/status-errors.ts';
import { asNewValue, patchDirective, unknownDirective } from './directives.ts';
import { keyText, orderMerged, positionsOf } from './list-order.ts';
import { patchNotApplicable } from './patch-error.ts';

export type List = readonly JsonValue[];
export type MergeMaps = (original: JsonObject, patch: JsonObject) => JsonObject;

/** True if the lists contain objects. Throws if they contain lists, or both objects and scalars. */
function holdsObjects(original: List, patch: List): boolean {
  const all = [...original, ...patch];
  if (all.some((item) => Array.isArray(item))) throw patchNotApplicable('lists of lists are not supported');
  const objects = all.filter(isJsonObject).length;
  if (objects > 0 && objects < all.length) {
    throw statusErrors.unclassified(`list element types are not identical: ${goPrint([original, patch])}`);
  }
  return objects > 0;
}

function keyOf(item: JsonObject, mergeKey: string): string {
  if (item[mergeKey] === undefined) {
    throw statusErrors.unclassified(`map: ${goPrint(item)} does not contain declared merge key: ${mergeKey}`);
  }
  return keyText(item, mergeKey);
}

/** Applies the elements with `$patch`. Returns the remaining elements of both lists. */
function runDirectives(
  original: readonly JsonObject[],
  patch: readonly JsonObject[],
  mergeKey: string,
): { readonly original: readonly JsonObject[]; readonly patch: readonly JsonObject[] } {
  const gone = new Set<string>();
  let replace = false;
  const plain: JsonObject[] = [];
  for (const item of patch) {
    const directive = item[patchDirective];
    if (directive === undefined) plain.push(item);
    else if (directive === 'delete') gone.add(keyOf(item, mergeKey));
    else if (directive === 'replace') replace = true;
    else if (directive === 'merge') {
      throw statusErrors.unclassified('merging lists cannot yet be specified in the patch');
    } else unknownDirective(directive, item);
  }
  return { original: replace ? [] : original.filter((item) => !gone.has(keyText(item, mergeKey))), patch: plain };
}

function mergeObjects(originals: List, patches: List, mergeKey: string, mergeMaps: MergeMaps): List {
  const { original, patch } = runDirectives(
    originals as readonly JsonObject[],
    patches as readonly JsonObject[],
    mergeKey,
  );
  const merged: JsonObject[] = [...original];
  const positions = positionsOf(original, mergeKey);
  for (const item of patch) {
    const key = keyOf(item, mergeKey);
    const at = positions.get(key);
    if (at !== undefined) merged[at] = mergeMaps(merged[at] as JsonObject, item);
    else {
      const value = asNewValue(item);
      if (value !== undefined) positions.set(key, merged.push(value as JsonObject) - 1);
    }
  }
  return orderMerged(merged, patch, original, mergeKey);
}

function mergeScalars(original: List, patch: List): List {
  const all = [...original, ...patch];
  const merged = [...positionsOf(all, undefined).values()].map((at) => all[at] as JsonValue);
  return orderMerged(merged, patch, original, undefined);
}

/** Merges two lists: objects by merge key, scalars as a set. */
export function mergeLists(original: List, patch: List, mergeKey: string | undefined, mergeMaps: MergeMaps): List {
  if (original.length === 0 && patch.length === 0) return original;
  if (!holdsObjects(original, patch)) return mergeScalars(original, patch);
  if (mergeKey === undefined) throw statusErrors.unclassified('cannot merge lists without merge key');
  return mergeObjects(original, patch, mergeKey, mergeMaps);
}
