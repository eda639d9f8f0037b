import { type FieldError, type FieldPath, fieldErrors, fieldPath, goQuote } from '@trireme/api-machinery';
import { getOwn, isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import { type CelProgram, perCallLimit, runtimeCostBudget } from '@trireme/cel';
import type { ValidationRule } from '@trireme/schema/types/apiextensions/v1';
import type { SchemaNode } from '../schema-node.ts';
import { isUnchanged, itemsByKey, type OldValue, oldField, oldItems } from '../validate/old-value.ts';
import { nowhere } from '../validate/validate-value.ts';
import type { CompiledRule } from './compile-rules.ts';

export interface ValidateRulesOptions {
  readonly at?: FieldPath | undefined;
  /** The value before an update. */
  readonly old?: JsonValue | undefined;
  /** False to report violations in unchanged parts too, as for defaults. */
  readonly ratchets?: boolean;
  /** The greatest cost of all rules together. */
  readonly budget?: number;
}

/** Evaluates the x-kubernetes-validations of a schema, within upstream's budget of costs. */
export function validateRules(
  value: JsonValue,
  node: SchemaNode,
  { at, old, ratchets = true, budget = runtimeCostBudget }: ValidateRulesOptions = {},
): readonly FieldError[] {
  const run = new RuleRun(budget);
  const correlated = ratchets && old !== undefined ? { value: old, node } : undefined;
  run.visit(value, node, { at: at ?? fieldPath(), old, own: correlated, nearest: undefined, isRoot: true });
  return run.errors.map((error) => (error.field === '' ? { ...error, field: nowhere } : error));
}

interface Place {
  readonly at: FieldPath;
  /** The previous value as rules see it. Items have one only in lists of type 'map'. */
  readonly old: JsonValue | undefined;
  /** The previous value for ratcheting, which accepts unchanged violations. */
  readonly own: OldValue | undefined;
  /** The previous and the new value of the nearest enclosing field that has a previous value. */
  readonly nearest: { readonly old: OldValue; readonly value: JsonValue } | undefined;
  readonly isRoot: boolean;
}

const outOfBudget = 'validation failed due to running out of cost budget, no further validation rules will be run';

class RuleRun {
  readonly errors: FieldError[] = [];
  private budget: number;
  private isOver = false;

  constructor(budget: number) {
    this.budget = budget;
  }

  visit(value: JsonValue, node: SchemaNode, place: Place): void {
    if (value === null || this.isOver || !node.hasRulesWithin) return;
    const { rules } = node;
    if (!rules) this.report(place.at, node, 'rule compiler initialization error: no type');
    else for (const rule of rules) if (!this.isOver) this.evaluate(rule, value, node, place);
    if (isJsonObject(value)) this.visitFields(value, node, place);
    else if (Array.isArray(value)) this.visitItems(value as readonly JsonValue[], node, place);
  }

  private visitFields(value: JsonObject, node: SchemaNode, place: Place): void {
    const before = isJsonObject(place.old) ? place.old : {};
    for (const name in value) {
      const item = value[name];
      const property = node.property(name);
      const field = property ?? node.values;
      if (item === undefined || !field) continue;
      const old = getOwn(before, name);
      const at = property ? place.at.child(name) : place.at.key(name);
      const isHeader = place.isRoot && (name === 'apiVersion' || name === 'kind');
      const inner = isHeader ? { own: undefined, nearest: undefined } : within(value, place, oldField(place.own, name));
      this.visit(item, field, { at, old, ...inner, isRoot: false });
    }
  }

  private visitItems(value: readonly JsonValue[], node: SchemaNode, place: Place): void {
    const { items } = node;
    if (!items) return;
    const before = Array.isArray(place.old) ? (place.old as readonly JsonValue[]) : [];
    const isKeyed = node.schema['x-kubernetes-list-type'] === 'map';
    const oldOf = itemsByKey(node, before);
    const ownOf = oldItems(place.own);
    for (const [i, item] of value.entries()) {
      const old = isKeyed ? oldOf(item) : undefined;
      const inner = within(value, place, ownOf(item));
      this.visit(item, items, { at: place.at.index(i), old, ...inner, isRoot: false });
    }
  }

  private evaluate(compiled: CompiledRule, value: JsonValue, node: SchemaNode, place: Place): void {
    const { program, rule, usesOldSelf } = compiled;
    const { at } = place;
    if (!program) {
      this.report(at, node, `rule compile error: ${compiled.error}`);
      return;
    }
    const old = place.old ?? undefined;
    if (usesOldSelf && old === undefined && !rule.optionalOldSelf) return;
    const variables = { self: value, oldSelf: old };
    const result = program.evaluate(variables, { costLimit: perCallLimit });
    if (!this.spend(result.cost)) {
      this.end(at, node, outOfBudget);
      return;
    }
    if ('error' in result) this.reportFailure(result.error, rule, node, at);
    else if (result.value !== true) this.refuse(compiled, variables, value, node, place);
  }

  private reportFailure(
    { reason, message }: { readonly reason: string; readonly message: string },
    rule: ValidationRule,
    node: SchemaNode,
    at: FieldPath,
  ): void {
    const text = textOf(rule);
    if (reason === 'cost-limit') {
      const detail = `'${message}': no further validation rules will be run due to call cost exceeds limit for rule: ${text}`;
      this.end(at, node, detail);
    } else if (reason === 'no-overload') {
      const detail = `'${message}': call arguments did not match a supported operator, function or macro signature for rule: ${text}`;
      this.report(at, node, detail);
    } else this.report(at, node, `${message} evaluating rule: ${text}`);
  }

  /** Reports a rule that is false. The error is ratcheted if an update leaves the value unchanged. */
  private refuse(
    { message, rule, fieldPath: below, usesOldSelf }: CompiledRule,
    variables: Readonly<Record<string, unknown>>,
    value: JsonValue,
    node: SchemaNode,
    { at, own, nearest }: Place,
  ): void {
    const path = below === '' ? at : at.child(below);
    const detail = (message && this.messageOf(message, variables, path, node)) || rule.message?.trim();
    if (this.isOver) return;
    const isExcused = own ? isUnchanged(own, value) : nearest !== undefined && isUnchanged(nearest.old, nearest.value);
    const shown = node.schema.type === 'object' || node.schema.type === 'array' ? undefined : value;
    const error = errorFor(rule.reason, path, shown, detail || `failed rule: ${textOf(rule)}`);
    this.errors.push(isExcused && !usesOldSelf ? { ...error, isRatcheted: true } : error);
  }

  /** Undefined if the expression gives no usable text. */
  private messageOf(
    program: CelProgram,
    variables: Readonly<Record<string, unknown>>,
    at: FieldPath,
    node: SchemaNode,
  ): string | undefined {
    const result = program.evaluate(variables, { costLimit: perCallLimit });
    if (!this.spend(result.cost)) {
      const detail =
        'messageExpression evaluation failed due to running out of cost budget, no further validation rules will be run';
      this.end(at, node, detail);
    } else if ('error' in result && result.error.reason === 'cost-limit') {
      const detail = `no further validation rules will be run due to call cost exceeds limit for messageExpression: ${goQuote(program.source)}`;
      this.end(at, node, detail);
    }
    const text = 'value' in result && typeof result.value === 'string' ? result.value.trim() : '';
    return text === '' || text.length > maxMessageBytes || text.includes('\n') ? undefined : text;
  }

  private spend(cost: number): boolean {
    if (cost > this.budget) return false;
    this.budget -= cost;
    return true;
  }

  private report(at: FieldPath, node: SchemaNode, detail: string): void {
    this.errors.push(fieldErrors.invalid(at, node.schema.type ?? '', detail));
  }

  private end(at: FieldPath, node: SchemaNode, detail: string): void {
    this.report(at, node, detail);
    this.isOver = true;
  }
}

const maxMessageBytes = 5 * 1024;

function within(
  value: JsonValue,
  { own, nearest }: Place,
  inner: OldValue | undefined,
): Pick<Place, 'own' | 'nearest'> {
  return own ? { own: inner, nearest: { old: own, value } } : { own: undefined, nearest };
}

function textOf({ message = '', rule }: ValidationRule): string {
  return (message || rule).trim();
}

function errorFor(reason: ValidationRule['reason'], at: FieldPath, value: unknown, detail: string): FieldError {
  switch (reason) {
    case 'FieldValueForbidden':
      return fieldErrors.forbidden(at, detail);
    case 'FieldValueRequired':
      return fieldErrors.required(at, detail);
    case 'FieldValueDuplicate':
      return fieldErrors.duplicate(at, value);
    default:
      return fieldErrors.invalid(at, value, detail);
  }
}
