import { countSteps, isJsonObject, type JsonValue } from '@trireme/base';
import { formatJson } from '@trireme/schema';

type List = readonly JsonValue[];

/** The value that identifies a list element: the value of its merge key, or the element itself if it is a scalar. */
function identityOf(item: JsonValue, mergeKey: string | undefined): JsonValue | undefined {
  return mergeKey !== undefined && isJsonObject(item) ? item[mergeKey] : item;
}

/** The identity of an element as JSON, so 1 and '1' differ. '' if the element lacks its merge key. */
export function keyText(item: JsonValue, mergeKey: string | undefined): string {
  const text = formatJson(identityOf(item, mergeKey)) ?? '';
  countSteps(0.25 + text.length / 200);
  return text;
}

/** The first position of each `keyText`. */
export function positionsOf(list: List, mergeKey: string | undefined): Map<string, number> {
  const positions = new Map<string, number>();
  for (const [i, item] of list.entries()) {
    const key = keyText(item, mergeKey);
    if (!positions.has(key)) positions.set(key, i);
  }
  return positions;
}

/**
 * Sorts a merged list. Elements of the patch keep the patch's order, and all others the server's. An element that only
 * the server has comes before an element of the patch if the server's order says so, and after it otherwise.
 */
export function orderMerged(merged: List, patchOrder: List, serverOrder: List, mergeKey: string | undefined): List {
  const [inPatch, inServer] = [positionsOf(patchOrder, mergeKey), positionsOf(serverOrder, mergeKey)];
  const placed = merged.map((item) => {
    const key = keyText(item, mergeKey);
    return { item, patch: inPatch.get(key) ?? -1, server: inServer.get(key) ?? -1 };
  });
  const patched = placed.filter(({ patch }) => patch >= 0).sort((a, b) => a.patch - b.patch);
  const serverOnly = placed.filter(({ patch }) => patch < 0).sort((a, b) => a.server - b.server);
  const result: JsonValue[] = [];
  let next = 0;
  for (const { item, server } of patched) {
    for (let other = serverOnly[next]; other && other.server < server; other = serverOnly[++next])
      result.push(other.item);
    result.push(item);
  }
  return [...result, ...serverOnly.slice(next).map(({ item }) => item)];
}

/** True if `order` contains all patched elements, in the same order. */
export function followsOrder(patched: List, order: List, mergeKey: string | undefined): boolean {
  let at = 0;
  for (const item of patched) {
    const wanted = keyText(item, mergeKey);
    while (at < order.length && keyText(order[at] as JsonValue, mergeKey) !== wanted) at++;
    if (at === order.length) return false;
    at++;
  }
  return true;
}
