import { getOwn } from '@trireme/base';
import type { Overload } from '../functions/signature.ts';
import type { Expr } from '../parse/expr.ts';
import type { CelType } from '../types/cel-type.ts';
import { fixedCosts, nameFormatPatternSize } from './cost-factors.ts';
import { exactly, type Range, scale, sum, times, unknown, unlimited } from './range.ts';

/** An argument of a call, as its estimate sees it. */
export interface Operand {
  readonly expr: Expr;
  readonly type: CelType;
  readonly size: Range;
  /** Of the items of a list. Absent if the operand is no list. */
  readonly item?: { readonly type: CelType; readonly size: Range };
}

export interface CallEstimate {
  readonly cost: Range;
  /** Of the result, if it is a text, bytes, list or map. */
  readonly size?: Range;
}

/** The cost of a call without that of its arguments. The target of a method comes first. */
export type EstimateCall = (args: readonly Operand[]) => CallEstimate;

const one: CallEstimate = { cost: exactly(1) };
const scan = (size: Range): Range => scale(size, 0.1);
const sizeAt = (args: readonly Operand[], index: number): Range => args[index]?.size ?? unknown;

/** Goes once through the first argument. */
const scanFirst: EstimateCall = (args) => ({ cost: scan(sizeAt(args, 0)) });
const transform: EstimateCall = (args) => ({ cost: scan(sizeAt(args, 0)), size: sizeAt(args, 0) });

const matching: EstimateCall = (args) => ({
  cost: times(scan(sum(sizeAt(args, 0), exactly(1))), scale(sizeAt(args, 1), 0.25)),
});
const finding: EstimateCall = (args) => ({ ...matching(args), size: { min: 0, max: sizeAt(args, 0).max } });

const concat: EstimateCall = (args) => {
  const size = sum(sizeAt(args, 0), sizeAt(args, 1));
  return { cost: scan(size), size };
};

const comparing: EstimateCall = (args) => {
  const max = Math.min(sizeAt(args, 0).max, sizeAt(args, 1).max);
  return { cost: scan({ min: max > 0 ? 1 : 0, max }) };
};

const constantCostTypes = new Set([
  ...['net.IP', 'net.CIDR', 'kubernetes.Quantity', 'kubernetes.Semver'],
  ...['Authorizer', 'PathCheck', 'GroupCheck', 'ResourceCheck', 'Decision'].map(
    (name) => `kubernetes.authorization.${name}`,
  ),
]);
const equality: EstimateCall = (args) => {
  const names = args.map(({ type }) => ('name' in type ? type.name : type.kind));
  const [name = ''] = names;
  if (names[1] !== name) return comparing(args);
  if (constantCostTypes.has(name)) return one;
  return name === 'kubernetes.NamedFormat' ? { cost: { min: 1, max: 7 } } : comparing(args);
};

/** A function that compares or adds the items of a list, or searches a text. */
const visitItems: EstimateCall = ([target]) => {
  const size = target?.size ?? unknown;
  if (!target?.item) return { cost: scan(size) };
  const isText = target.item.type.kind === 'string' || target.item.type.kind === 'bytes';
  return { cost: times(size, isText ? sum(exactly(1), scan(target.item.size)) : exactly(1)) };
};

const replace: EstimateCall = (args) => {
  const [text, from, to] = [sizeAt(args, 0), sizeAt(args, 1), sizeAt(args, 2)];
  const longest = replacedSize(text.max, from.min, to.max, to.max <= from.min);
  const shortest = replacedSize(text.min, from.max, to.min, from.max <= to.min);
  return { cost: scan(scale(text, 2)), size: { min: shortest, max: longest } };
};

/** The size after all possible replacements, or the old size if they cannot push it further. */
function replacedSize(text: number, from: number, to: number, keepsSize: boolean): number {
  if (from === 0) return Math.min(text + (text + 1) * to, unlimited);
  return keepsSize ? text : Math.min(Math.ceil(text / from) * to, unlimited);
}

const split: EstimateCall = (args) => {
  const limit = literalInt(args[2]);
  return { cost: scan(scale(sizeAt(args, 0), 2)), size: { min: 0, max: limit ?? sizeAt(args, 0).max } };
};

const join: EstimateCall = (args) => {
  const count = sizeAt(args, 0);
  const separators = { min: Math.max(0, count.min - 1), max: Math.max(0, count.max - 1) };
  const items = args[0]?.item ? times(count, args[0].item.size) : exactly(0);
  const size = args[1] ? sum(items, times(args[1].size, separators)) : items;
  return { cost: scan(size), size };
};

/** The base cost of comparing the bytes of two networks or addresses. */
const networkCost = scan({ min: 8, max: 32 });
const withText = (id: string, cost: Range, args: readonly Operand[]): CallEstimate => ({
  cost: id.endsWith('_string') ? sum(cost, scan(sizeAt(args, 1))) : cost,
});

const selector: EstimateCall = (args) => {
  const size = sizeAt(args, 1);
  return { cost: sum(exactly(10), scan(size), scale(scale(size, 0.5), 50)) };
};

/** An int literal, not below 0. */
function literalInt(operand: Operand | undefined): number | undefined {
  const expr = operand?.expr;
  return expr?.kind === 'literal' && typeof expr.value === 'bigint' ? Math.max(0, Number(expr.value)) : undefined;
}

const newList = (size: Range, factor = 1): CallEstimate => ({ cost: sum(scale(size, factor), exactly(11)), size });
const compareItems = (size: Range, factor = 2): CallEstimate => newList(times(size, size), factor);

const byName: Readonly<Record<string, EstimateCall>> = {
  ...Object.fromEntries(Object.entries(fixedCosts).map(([name, cost]) => [name, () => ({ cost: exactly(cost) })])),
  ...Object.fromEntries(['isSorted', 'sum', 'max', 'min', 'indexOf', 'lastIndexOf'].map((name) => [name, visitItems])),
  ...Object.fromEntries(
    ['url', 'lowerAscii', 'upperAscii', 'substring', 'trim', 'jsonpatch.escapeKey'].map((name) => [name, transform]),
  ),
  ...Object.fromEntries(
    ['cidr', 'isIP', 'isCIDR', 'ip', 'quantity', 'isQuantity', 'semver', 'isSemver'].map((name) => [name, scanFirst]),
  ),
  'ip.isCanonical': (args) => ({ cost: scan(scale(sizeAt(args, 0), 2)) }),
  fieldSelector: selector,
  labelSelector: selector,
  replace,
  split,
  join,
  find: finding,
  findAll: finding,
  validate: (args) => ({ cost: scale(scan(sizeAt(args, 1)), nameFormatPatternSize * 0.25) }),
};

const byId: Readonly<Record<string, EstimateCall>> = {
  cidr_ip: () => one,
  cidr_contains_ip_string: (args) => withText('_string', networkCost, args),
  cidr_contains_ip_ip: (args) => withText('', networkCost, args),
  cidr_contains_cidr_string: (args) => withText('_string', containsCidrCost, args),
  cidr_contains_cidr: (args) => withText('', containsCidrCost, args),
  string_format: scanFirst,
  string_to_bytes: (args) => ({ cost: scan(sizeAt(args, 0)), size: times(sizeAt(args, 0), { min: 1, max: 4 }) }),
  bytes_to_string: (args) => {
    const { min, max } = sizeAt(args, 0);
    return { cost: scan({ min, max }), size: { min: Math.floor(min / 4), max } };
  },
  strings_quote: (args) => {
    const size = sizeAt(args, 0);
    return { cost: scan(size), size: sum(times(size, { min: 1, max: 2 }), exactly(2)) };
  },
  starts_with_string: (args) => ({ cost: scan(sizeAt(args, 1)) }),
  ends_with_string: (args) => ({ cost: scan(sizeAt(args, 1)) }),
  in_list: (args) => ({ cost: sizeAt(args, 1) }),
  matches_string: matching,
  contains_string: (args) => ({ cost: times(scan(sizeAt(args, 0)), scan(sizeAt(args, 1))) }),
  add_string: concat,
  add_bytes: concat,
  add_list: (args) => ({ cost: exactly(1), size: sum(sizeAt(args, 0), sizeAt(args, 1)) }),
  equals: equality,
  not_equals: comparing,
  list_slice: (args) => {
    const [start = 0, end = sizeAt(args, 0).max] = [literalInt(args[1]), literalInt(args[2])];
    return newList(exactly(Math.max(0, end - start)));
  },
  lists_range: (args) => newList(exactly(literalInt(args[0]) ?? unlimited)),
  list_reverse: (args) => newList(sizeAt(args, 0)),
  list_flatten: (args) => newList(sizeAt(args, 0)),
  list_flatten_int: (args) => newList(sizeAt(args, 0), literalInt(args[1]) ?? unlimited),
  list_distinct: (args) => compareItems(sizeAt(args, 0)),
  ...Object.fromEntries(
    [
      ['contains', 1],
      ['intersects', 1],
      ['equivalent', 2],
    ].map(([name, factor]) => [
      `list_sets_${name}_list`,
      (args: readonly Operand[]) => ({
        cost: sum(scale(times(sizeAt(args, 0), sizeAt(args, 1)), Number(factor)), exactly(1)),
      }),
    ]),
  ),
};
const containsCidrCost = sum(networkCost, scan({ min: 4, max: 16 }), exactly(1));

/** The estimate for an overload. Most functions cost 1. */
export function estimatedCost({ id, name }: Overload): EstimateCall {
  if (/^(?:less|greater)(?:_equals)?_(?:string|bytes)$/.test(id)) return comparing;
  const [, itemType, sort] = /^list_(\w+)_(sort|sortByAssociatedKeys)$/.exec(id) ?? [];
  if (sort) {
    const factor = itemType === 'string' || itemType === 'bytes' ? 2.1 : 2;
    return (args) => compareItems(sizeAt(args, sort === 'sort' ? 0 : 1), factor);
  }
  return getOwn(byId, id) ?? getOwn(byName, name) ?? (() => one);
}
