import { getOwn, utf8Length } from '@trireme/base';
import { textLength } from '../functions/code-points.ts';
import type { NameFormat } from '../functions/name-format-functions.ts';
import type { Overload } from '../functions/signature.ts';
import { List, Mapping, Opaque, Optional, type Value } from '../values/value.ts';
import { fixedCosts, selectorCost } from './cost-factors.ts';

/** What a call costs, from its arguments and its result. One unit is about 50 ns for upstream. */
export type ActualCost = (args: readonly Value[], result: Value) => number;

/** The length of a text or bytes, the number of items, or 1. */
function sizeOf(value: Value | undefined): number {
  if (typeof value === 'string') return textLength(value);
  if (value instanceof Uint8Array) return value.length;
  if (value instanceof List || value instanceof Mapping) return value.size;
  if (value instanceof Opaque) return value.size ?? 1;
  return value instanceof Optional && value.value !== undefined ? sizeOf(value.value) : 1;
}

/** Going once through texts of this total size. */
const scan = (size: number): number => Math.ceil(size * 0.1);
const scanTarget: ActualCost = ([text]) => scan(sizeOf(text));
const scanTwice: ActualCost = ([text]) => scan(2 * sizeOf(text));
const search = (text: number, patternSize: number): number => scan(1 + text) * Math.ceil(patternSize * 0.25);
const matching: ActualCost = ([text, pattern]) => search(sizeOf(text), sizeOf(pattern));
const smallerScan: ActualCost = ([a, b]) => scan(Math.min(sizeOf(a), sizeOf(b)));
const one: ActualCost = () => 1;

/** All texts and scalars inside of a value. */
function traverse(value: Value | undefined): number {
  if (typeof value === 'string') return Math.floor(utf8Length(value) * 0.1);
  if (value instanceof Uint8Array) return Math.floor(value.length * 0.1);
  let cost = 0;
  if (value instanceof List) {
    for (let i = 0; i < value.size; i++) cost += traverse(value.at(i));
    return cost;
  }
  if (!(value instanceof Mapping)) return 1;
  for (const key of value.keys()) cost += traverse(key) + traverse(value.find(key));
  return cost;
}
const traverseTarget: ActualCost = ([target]) => traverse(target);

const newList = (size: number, factor = 1): number => Math.floor(size * factor) + 11;
const newListOfResult: ActualCost = (_args, result) => newList(sizeOf(result));

/** Comparing all items with each other. */
function compareItems(list: Value | undefined): number {
  const size = sizeOf(list);
  const first = list instanceof List && size > 0 ? list.at(0) : undefined;
  return newList(size * size, typeof first === 'string' || first instanceof Uint8Array ? 2.1 : 2);
}

const compareSets =
  (factor: number): ActualCost =>
  ([a, b]) =>
    1 + sizeOf(a) * sizeOf(b) * factor;

const containsNetwork: ActualCost = ([cidr, other]) =>
  scan(2 * sizeOf(cidr)) + (typeof other === 'string' ? scan(sizeOf(other)) : 0);

const byName: Readonly<Record<string, ActualCost>> = {
  ...Object.fromEntries(Object.entries(fixedCosts).map(([name, cost]) => [name, () => cost])),
  ...Object.fromEntries(
    ['isSorted', 'sum', 'max', 'min', 'indexOf', 'lastIndexOf'].map((name) => [name, traverseTarget]),
  ),
  ...Object.fromEntries(
    ['url', 'lowerAscii', 'upperAscii', 'substring', 'trim', 'jsonpatch.escapeKey', 'cidr', 'isIP', 'isCIDR', 'ip'].map(
      (name) => [name, scanTarget],
    ),
  ),
  ...Object.fromEntries(['quantity', 'isQuantity', 'semver', 'isSemver'].map((name) => [name, scanTarget])),
  ...Object.fromEntries(['replace', 'split', 'ip.isCanonical'].map((name) => [name, scanTwice])),
  fieldSelector: ([, selector]) => selectorCost(sizeOf(selector)),
  labelSelector: ([, selector]) => selectorCost(sizeOf(selector)),
  join: (_args, result) => scan(2 * sizeOf(result)),
  find: matching,
  findAll: matching,
  containsIP: containsNetwork,
  containsCIDR: (args, result) => containsNetwork(args, result) + scan(sizeOf(args[0])) + 1,
  validate: ([format, text]) => search(sizeOf(text), (format as NameFormat).patternSize),
};

const byId: Readonly<Record<string, ActualCost>> = {
  cidr_ip: one,
  starts_with_string: scanTarget,
  ends_with_string: scanTarget,
  string_to_bytes: scanTarget,
  bytes_to_string: scanTarget,
  strings_quote: scanTarget,
  string_format: scanTarget,
  in_list: ([, list]) => sizeOf(list),
  equals: ([a, b], result) => (a instanceof Opaque ? 1 : smallerScan([a as Value, b as Value], result)),
  not_equals: smallerScan,
  add_string: ([a, b]) => scan(sizeOf(a) + sizeOf(b)),
  add_bytes: ([a, b]) => scan(sizeOf(a) + sizeOf(b)),
  matches_string: matching,
  contains_string: ([text, part]) => scan(sizeOf(text)) * scan(sizeOf(part)),
  list_slice: newListOfResult,
  lists_range: newListOfResult,
  list_reverse: newListOfResult,
  list_flatten: ([list]) => newList(sizeOf(list)),
  list_flatten_int: ([list, depth]) => newList(sizeOf(list), Number(depth)),
  list_distinct: ([list]) => compareItems(list),
  list_sets_contains_list: compareSets(1),
  list_sets_intersects_list: compareSets(1),
  list_sets_equivalent_list: compareSets(2),
};

/** The cost function of an overload. Most functions cost 1. */
export function actualCost({ id, name }: Overload): ActualCost {
  if (/^(?:less|greater)(?:_equals)?_(?:string|bytes)$/.test(id)) return smallerScan;
  if (id.endsWith('_sort')) return ([list]) => compareItems(list);
  if (id.endsWith('_sortByAssociatedKeys')) return ([, keys]) => compareItems(keys);
  return getOwn(byId, id) ?? getOwn(byName, name) ?? one;
}
