import type { Literal } from '../values/value.ts';

/**
 * A parsed expression. Macros such as `all` are already replaced by folds. The checker keeps its results in maps
 * with these nodes as keys, so a node is never changed.
 */
export type Expr = {
  /** Index in the source of the character that errors point at: an operator, or the start of a literal. */
  readonly at: number;
} & (
  | { readonly kind: 'literal'; readonly value: Literal }
  | { readonly kind: 'ident'; readonly name: string }
  | Select
  | Call
  | { readonly kind: 'list'; readonly items: readonly ListItem[] }
  | { readonly kind: 'map'; readonly entries: readonly MapEntry[] }
  | { readonly kind: 'struct'; readonly name: string; readonly fields: readonly StructField[] }
  | Fold
);

export interface Select {
  readonly kind: 'select';
  readonly operand: Expr;
  readonly field: string;
  /** True for `has(operand.field)`. */
  readonly test: boolean;
}

/** A call of a function or an operator, such as `_&&_`. Methods have a target. */
export interface Call {
  readonly kind: 'call';
  readonly name: string;
  readonly target?: Expr;
  readonly args: readonly Expr[];
}

/** An optional item is written `?item` and left out if it has no value. */
export interface ListItem {
  readonly value: Expr;
  readonly optional: boolean;
}

export interface MapEntry {
  readonly at: number;
  readonly key: Expr;
  readonly value: Expr;
  readonly optional: boolean;
}

export interface StructField {
  readonly at: number;
  readonly name: string;
  readonly value: Expr;
  readonly optional: boolean;
}

/**
 * Goes through a list or the keys of a map, and computes `step` for each item while `condition` holds. With a second
 * variable, the first one is the index or key, the second the value.
 */
export interface Fold {
  readonly kind: 'fold';
  readonly range: Expr;
  readonly variable: string;
  readonly variable2?: string;
  readonly accumulator: string;
  readonly init: Expr;
  readonly condition: Expr;
  readonly step: Expr;
  readonly result: Expr;
}

/** The direct parts of an expression. */
export function partsOf(expr: Expr): readonly Expr[] {
  switch (expr.kind) {
    case 'literal':
    case 'ident':
      return [];
    case 'select':
      return [expr.operand];
    case 'call':
      return expr.target ? [expr.target, ...expr.args] : expr.args;
    case 'list':
      return expr.items.map(({ value }) => value);
    case 'map':
      return expr.entries.flatMap(({ key, value }) => [key, value]);
    case 'struct':
      return expr.fields.map(({ value }) => value);
    case 'fold':
      return [expr.range, expr.init, expr.condition, expr.step, expr.result];
  }
}

/** Whether the tree has more levels or more parts than allowed. Does not recurse, and stops at the limit. */
export function exceeds(
  expr: Expr,
  { levels = Infinity, parts = Infinity }: { readonly levels?: number; readonly parts?: number },
): boolean {
  let level = [expr];
  for (let depth = 1, count = 1; level.length > 0; depth++, count += level.length) {
    if (depth > levels || count > parts) return true;
    level = level.flatMap(partsOf);
  }
  return false;
}
