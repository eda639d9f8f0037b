import { getOwn } from '@trireme/base';
import { clauses, eachClause, type FormatProblem } from '../functions/format-text.ts';
import { compilePattern } from '../functions/pattern.ts';
import { type Call, type Expr, partsOf } from '../parse/expr.ts';
import type { Issue } from '../parse/issue.ts';
import { type CelType, formatType } from '../types/cel-type.ts';
import { parseDuration, parseTimestamp, timestampOf } from '../values/time.ts';
import { Failure } from '../values/value.ts';
import type { Checked } from './check-expression.ts';
import { optionalOf, sameType } from './type-relations.ts';

/** Literals that certainly make an expression fail, by the function that reads them. */
const invalidLiterals: Readonly<Record<string, (text: string) => boolean>> = {
  duration: (text) => parseDuration(text) === undefined,
  timestamp: (text) => parseTimestamp(text) === undefined,
  matches: (text) => compilePattern(text) instanceof Failure,
};

/** Finds errors in the texts and lists of an expression without type errors. */
export function checkLiterals(expr: Expr, { typeOf }: Pick<Checked, 'typeOf'>, issues: Issue[]): void {
  const seen = new Set<Expr>();
  const visit = (part: Expr, isFormatted: boolean): void => {
    if (seen.has(part)) return;
    seen.add(part);
    if (part.kind === 'call') checkCall(part, typeOf, issues);
    // `format` takes items of any types.
    if (!isFormatted) checkItems(part, typeOf, issues);
    const isFormat = isFormatted || (part.kind === 'call' && part.name === 'format');
    for (const inner of partsOf(part)) visit(inner, isFormat);
  };
  visit(expr, false);
}

/** The error of the first pattern of `find` or `findAll` that is no regular expression. Upstream finds it last. */
export function invalidPattern(expr: Expr): string | undefined {
  const pattern = expr.kind === 'call' && /^find(?:All)?$/.test(expr.name) ? expr.args[0] : undefined;
  const compiled =
    pattern?.kind === 'literal' && typeof pattern.value === 'string' ? compilePattern(pattern.value) : undefined;
  if (compiled instanceof Failure) return compiled.message;
  for (const part of partsOf(expr)) {
    const error = invalidPattern(part);
    if (error !== undefined) return error;
  }
  return undefined;
}

function checkCall(call: Expr & Call, typeOf: Checked['typeOf'], issues: Issue[]): void {
  const [first] = call.args;
  if (
    first?.kind === 'literal' &&
    typeof first.value === 'string' &&
    getOwn(invalidLiterals, call.name)?.(first.value)
  ) {
    issues.push({ at: first.at, message: `invalid ${call.name} argument` });
  }
  const seconds = first?.kind === 'literal' && typeof first.value === 'bigint' ? first.value : undefined;
  if (call.name === 'timestamp' && seconds !== undefined && timestampOf(seconds * 1_000_000_000n) instanceof Failure) {
    issues.push({ at: call.args[0]?.at ?? call.at, message: 'invalid timestamp argument' });
  }
  if (call.name !== 'format' || first?.kind !== 'list') return;
  if (call.target?.kind !== 'literal' || typeof call.target.value !== 'string') return;
  const items = first.items.map(({ value }) => value);
  const result = eachClause(call.target.value, items.length, (letter, index) =>
    checkClause(letter, index, typeOf(items[index] as Expr)),
  );
  if ('message' in result) {
    issues.push({ at: items[result.argument ?? -1]?.at ?? call.at, message: result.message });
  } else if (items.length > result.used) {
    const message = `too many arguments supplied to string.format (expected ${result.used}, got ${items.length})`;
    issues.push({ at: call.at, message });
  }
}

function checkClause(letter: string, argument: number, type: CelType): string | FormatProblem {
  const { types = [], refusal = '' } = getOwn(clauses, letter.toLowerCase()) ?? {};
  if (type.kind === 'dyn' || types.includes(type.kind)) return '';
  return { argument, message: `error during formatting: ${refusal}, was given ${formatType(type)}` };
}

/** The items of a list, the keys and the values of a map have one type each. A list gets one error at most. */
function checkItems(expr: Expr, typeOf: Checked['typeOf'], issues: Issue[]): void {
  if (expr.kind === 'list') issues.push(...mixedTypes(expr.items, typeOf).slice(0, 1));
  if (expr.kind !== 'map') return;
  const keys = expr.entries.map(({ key }) => ({ value: key, optional: false }));
  issues.push(...mixedTypes(keys, typeOf), ...mixedTypes(expr.entries, typeOf));
}

/** An error for each item with another type than the first one. */
function mixedTypes(
  items: readonly { readonly value: Expr; readonly optional: boolean }[],
  typeOf: Checked['typeOf'],
): readonly Issue[] {
  const typed = items.map(({ value, optional }) => {
    const type = typeOf(value);
    return { at: value.at, type: (optional ? optionalOf(type) : undefined) ?? type };
  });
  const expected = typed[0]?.type;
  if (!expected) return [];
  return typed
    .filter(({ type }) => !sameType(expected, type))
    .map(({ at, type }) => ({
      at,
      message: `expected type '${formatType(expected)}' but found '${formatType(type)}'`,
    }));
}
