import { statusErrors } from '@trireme/api-machinery';
import { isJsonObject } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';

/** With 32 bytes each, they fill the largest object that the store takes. */
const mostItems = 50_000;

/**
 * Throws 413. An empty item costs its sender three bytes, but its defaults and its admission run on the thread that carries Raft.
 * An object that is already stored may keep its size.
 */
export function limitItems(kind: Kind, object: ApiObject, old?: ApiObject): void {
  const count = kind.schema ? 0 : itemsIn(object);
  if (count > mostItems && count > itemsIn(old))
    throw statusErrors.requestEntityTooLarge(`its lists hold ${count} objects, and the limit is ${mostItems}`);
}

function itemsIn(value: unknown): number {
  let count = 0;
  if (Array.isArray(value)) {
    for (const item of value) if (typeof item === 'object') count += 1 + itemsIn(item);
  } else if (isJsonObject(value)) {
    for (const key of Object.keys(value)) if (key !== 'managedFields') count += itemsIn(value[key]);
  }
  return count;
}
