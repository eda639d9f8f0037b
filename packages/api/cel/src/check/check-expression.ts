import { getOwn } from '@trireme/base';
import type { Overload } from '../functions/signature.ts';
import type { Call, Expr, Fold, Select } from '../parse/expr.ts';
import type { Issue } from '../parse/issue.ts';
import { type CelType, celTypes, formatType } from '../types/cel-type.ts';
import { typeNameOf } from '../values/value.ts';
import { findLocal, type Names, type Scope } from './scope.ts';
import {
  isDyn,
  isDynOrError,
  mostGeneral,
  optionalOf,
  parametersOf,
  Substitutions,
  sameType,
} from './type-relations.ts';

/** What the checker found out about an expression. */
export interface Checked {
  readonly typeOf: (expr: Expr) => CelType;
  /** The functions that a call can mean. With more than one, the values decide. */
  readonly overloads: ReadonlyMap<Expr, readonly Overload[]>;
  /** Expressions that name a variable of the environment. A name can have dots. */
  readonly variables: ReadonlyMap<Expr, string>;
  /** Expressions that name a type. */
  readonly types: ReadonlyMap<Expr, string>;
}

/** Types of nested maps double in size with each level, so they need a limit. */
const maxTypeSize = 2000;

/** Finds the type of each part of an expression. Type errors go to `issues`. */
export function checkExpression(expr: Expr, names: Names, issues: Issue[]): Checked {
  const checker = new Checker(names, issues);
  checker.check(expr);
  return {
    typeOf: (part) => checker.finalType(part),
    overloads: checker.overloads,
    variables: checker.variables,
    types: checker.typeNames,
  };
}

class Checker {
  readonly overloads = new Map<Expr, readonly Overload[]>();
  readonly variables = new Map<Expr, string>();
  readonly typeNames = new Map<Expr, string>();
  readonly #names: Names;
  readonly #issues: Issue[];
  readonly #types = new Map<Expr, CelType>();
  readonly #sizes = new WeakMap<CelType, number>();
  readonly #known = new Substitutions();
  #scope: Scope | undefined;
  #parameterCount = 0;

  constructor(names: Names, issues: Issue[]) {
    this.#names = names;
    this.#issues = issues;
  }

  finalType(expr: Expr): CelType {
    return this.#known.apply(this.#types.get(expr) ?? celTypes.dyn, true);
  }

  check(expr: Expr): CelType {
    let type = this.#typeOf(expr);
    if (this.#sizeOf(type) > maxTypeSize) {
      type = this.#fail(expr.at, 'type of the expression is too complex');
    }
    this.#types.set(expr, type);
    return type;
  }

  #fail(at: number, message: string): CelType {
    this.#issues.push({ at, message });
    return celTypes.error;
  }

  #mismatch(at: number, expected: CelType, actual: CelType): CelType {
    return this.#fail(at, `expected type '${this.#format(expected)}' but found '${this.#format(actual)}'`);
  }

  #undeclared(at: number, name: string): CelType {
    return this.#fail(at, `undeclared reference to '${name}' (in container '')`);
  }

  #format(type: CelType): string {
    return formatType(this.#known.apply(type, true));
  }

  #sizeOf(type: CelType): number {
    const known = this.#sizes.get(type);
    if (known !== undefined) return known;
    const size = parametersOf(type).reduce((sum, each) => sum + this.#sizeOf(each), 1);
    this.#sizes.set(type, size);
    return size;
  }

  #newParameter(): CelType {
    return celTypes.param(`_var${this.#parameterCount++}`);
  }

  #typeOf(expr: Expr): CelType {
    switch (expr.kind) {
      case 'literal':
        return expr.value === null ? celTypes.null : (getOwn(celTypes, typeNameOf(expr.value)) as CelType);
      case 'ident':
        return this.#identType(expr, expr.name) ?? this.#undeclared(expr.at, expr.name);
      case 'select':
        return this.#selectType(expr);
      case 'call':
        return this.#callType(expr);
      case 'list':
        return this.#listType(expr);
      case 'map':
        return this.#mapType(expr);
      case 'struct':
        return this.#structType(expr);
      case 'fold':
        return this.#foldType(expr);
    }
  }

  /** A variable or type by its full name. A leading dot skips the variables of macros. */
  #identType(expr: Expr, name: string): CelType | undefined {
    const local = findLocal(this.#scope, name);
    if (local) return local;
    const globalName = name.startsWith('.') ? name.slice(1) : name;
    const variable = this.#names.variables.get(globalName);
    if (variable) {
      this.variables.set(expr, globalName);
      return variable;
    }
    const type = this.#names.types.get(globalName);
    if (!type) return undefined;
    this.typeNames.set(expr, globalName);
    return celTypes.type(type);
  }

  #selectType(expr: Expr & Select): CelType {
    const name = qualifiedName(expr);
    // In `x.y` inside of `list.all(x, ...)`, x is not the start of a longer name.
    const isLocal = name !== undefined && findLocal(this.#scope, name.slice(0, name.indexOf('.'))) !== undefined;
    const named = name === undefined || isLocal ? undefined : this.#identType(expr, name);
    if (named) return named;
    const type = this.#fieldType(expr.at, expr.operand, expr.field, false);
    return expr.test ? celTypes.bool : type;
  }

  #fieldType(at: number, operand: Expr, field: string, isOptional: boolean): CelType {
    const operandType = this.#known.apply(this.check(operand));
    const inner = optionalOf(operandType);
    const type = this.#plainFieldType(at, inner ?? operandType, field);
    return inner || isOptional ? celTypes.optional(type) : type;
  }

  #plainFieldType(at: number, type: CelType, field: string): CelType {
    switch (type.kind) {
      case 'map':
        return type.value;
      case 'object':
        return type.field(field) ?? this.#fail(at, `undefined field '${field}'`);
      case 'param':
        this.#known.assign([celTypes.dyn], [type]);
        return celTypes.dyn;
      default:
        if (!isDynOrError(type)) {
          this.#fail(at, `type '${this.#format(type)}' does not support field selection`);
        }
        return celTypes.dyn;
    }
  }

  #callType(expr: Expr & Call): CelType {
    if (expr.name === '_?._') {
      const [operand, field] = expr.args as readonly [Expr, Expr & { readonly kind: 'literal' }];
      return this.#fieldType(expr.at, operand, String(field.value), true);
    }
    for (const arg of expr.args) this.check(arg);
    if (!expr.target) return this.#resolve(expr, expr.name, expr.args, false);
    // `optional.of(x)` is a function with a dotted name, not a method of a variable `optional`.
    const prefix =
      expr.target.kind === 'select' || expr.target.kind === 'ident' ? qualifiedName(expr.target) : undefined;
    const fullName = `${prefix}.${expr.name}`;
    if (prefix !== undefined && this.#names.functions.has(fullName))
      return this.#resolve(expr, fullName, expr.args, false);
    this.check(expr.target);
    return this.#resolve(expr, expr.name, [expr.target, ...expr.args], true);
  }

  /** Finds the overloads that fit the arguments. */
  #resolve(expr: Expr, name: string, args: readonly Expr[], isMethod: boolean): CelType {
    const overloads = this.#names.functions.get(name.startsWith('.') ? name.slice(1) : name);
    if (!overloads) return this.#undeclared(expr.at, name);
    const types = args.map((arg) => this.#types.get(arg) as CelType);
    if (name === '_&&_' || name === '_||_') return this.#logicType(expr, args, types, overloads);
    const found: Overload[] = [];
    let result: CelType | undefined;
    for (const overload of overloads) {
      if (overload.isMethod !== isMethod) continue;
      const [resultType, ...argTypes] = this.#instantiate(overload);
      if (!this.#known.assign(types, argTypes)) continue;
      found.push(overload);
      const type = this.#known.apply(resultType as CelType);
      result = result === undefined || isDyn(result) || sameType(result, type) ? (result ?? type) : celTypes.dyn;
    }
    if (result === undefined) return this.#noOverload(expr.at, name, types, isMethod);
    this.overloads.set(expr, found);
    return result;
  }

  #logicType(expr: Expr, args: readonly Expr[], types: readonly CelType[], overloads: readonly Overload[]): CelType {
    this.overloads.set(expr, overloads);
    let result: CelType = celTypes.bool;
    for (const [i, type] of types.entries()) {
      if (!this.#known.assign([type], [celTypes.bool]))
        result = this.#mismatch((args[i] as Expr).at, celTypes.bool, type);
    }
    return result;
  }

  /** The types of a generic function, with new names for its parameters. */
  #instantiate({ result, args }: Overload): readonly CelType[] {
    const names = new Map<string, CelType>();
    const rename = (type: CelType): CelType => {
      switch (type.kind) {
        case 'param': {
          const parameter = names.get(type.name) ?? this.#newParameter();
          names.set(type.name, parameter);
          return parameter;
        }
        case 'list':
          return celTypes.list(rename(type.element));
        case 'map':
          return celTypes.map(rename(type.key), rename(type.value));
        case 'opaque':
          return type.parameters.length === 0 ? type : celTypes.opaque(type.name, ...type.parameters.map(rename));
        case 'type':
          return type.of ? celTypes.type(rename(type.of)) : type;
        default:
          return type;
      }
    };
    return [result, ...args].map(rename);
  }

  #noOverload(at: number, name: string, types: readonly CelType[], isMethod: boolean): CelType {
    const texts = types.map((type) => this.#format(type));
    const target = isMethod ? `${texts.shift()}.` : '';
    return this.#fail(at, `found no matching overload for '${name}' applied to '${target}(${texts.join(', ')})'`);
  }

  /** The common type of the items so far and a further one. Mixed types become dyn; `checkLiterals` refuses most. */
  #join(before: CelType | undefined, type: CelType): CelType {
    if (before === undefined) return type;
    return this.#known.assign([before], [type]) ? mostGeneral(before, type) : celTypes.dyn;
  }

  /** The type of an item that is written `?item`. */
  #unwrap(expr: Expr, type: CelType): CelType {
    const inner = optionalOf(this.#known.apply(type));
    if (inner || isDyn(type)) return inner ?? type;
    return this.#mismatch(expr.at, celTypes.optional(type), type);
  }

  #listType({ items }: Extract<Expr, { kind: 'list' }>): CelType {
    let element: CelType | undefined;
    for (const { value, optional } of items) {
      const type = this.check(value);
      element = this.#join(element, optional ? this.#unwrap(value, type) : type);
    }
    return celTypes.list(element ?? this.#newParameter());
  }

  #mapType({ entries }: Extract<Expr, { kind: 'map' }>): CelType {
    let key: CelType | undefined;
    let value: CelType | undefined;
    for (const entry of entries) {
      key = this.#join(key, this.check(entry.key));
      const type = this.check(entry.value);
      value = this.#join(value, entry.optional ? this.#unwrap(entry.value, type) : type);
    }
    return celTypes.map(key ?? this.#newParameter(), value ?? this.#newParameter());
  }

  #structType({ at, name, fields }: Extract<Expr, { kind: 'struct' }>): CelType {
    const type = this.#names.structType(name.startsWith('.') ? name.slice(1) : name);
    if (!type) return this.#undeclared(at, name);
    for (const { value } of fields) this.check(value);
    for (const field of fields) {
      const actual = this.#types.get(field.value) as CelType;
      const expected = type.field(field.name) ?? this.#fail(field.at, `undefined field '${field.name}'`);
      const given = field.optional ? this.#unwrap(field.value, actual) : actual;
      if (this.#known.assign([expected], [given])) continue;
      const types = `'${this.#format(expected)}' but provided type is '${this.#format(given)}'`;
      this.#fail(field.at, `expected type of field '${field.name}' is ${types}`);
    }
    return type;
  }

  #foldType(expr: Expr & Fold): CelType {
    const rangeType = this.check(expr.range);
    const accumulatorType = this.check(expr.init);
    const outer = this.#scope;
    this.#scope = { variables: new Map([[expr.accumulator, accumulatorType]]), ...(outer && { outer }) };
    const withAccumulator = this.#scope;
    this.#scope = { variables: this.#loopVariables(expr, this.#known.apply(rangeType)), outer: withAccumulator };
    this.#expect(expr.condition, celTypes.bool);
    this.#expect(expr.step, accumulatorType);
    this.#scope = withAccumulator;
    const result = this.check(expr.result);
    this.#scope = outer;
    return this.#known.apply(result);
  }

  #expect(expr: Expr, expected: CelType): void {
    const type = this.check(expr);
    if (!this.#known.assign([expected], [type])) this.#mismatch(expr.at, expected, type);
  }

  #loopVariables({ range, variable, variable2 }: Fold, type: CelType): ReadonlyMap<string, CelType> {
    const [first, second] = this.#itemTypes(range, type, variable2 !== undefined);
    return new Map([[variable, first], ...(variable2 === undefined ? [] : [[variable2, second] as const])]);
  }

  /** The types of index or key and value, or of the only variable. */
  #itemTypes(range: Expr, type: CelType, hasTwo: boolean): readonly [CelType, CelType] {
    if (type.kind === 'list') return [hasTwo ? celTypes.int : type.element, type.element];
    if (type.kind === 'map') return [type.key, type.value];
    if (type.kind === 'param') this.#known.assign([celTypes.dyn], [type]);
    else if (!isDynOrError(type)) {
      const problem = 'cannot be range of a comprehension (must be list, map, or dynamic)';
      this.#fail(range.at, `expression of type '${this.#format(type)}' ${problem}`);
      return [celTypes.error, celTypes.error];
    }
    return [celTypes.dyn, celTypes.dyn];
  }
}

/** 'a.b.c' for a chain of selected fields that starts with a name. */
function qualifiedName(expr: Expr): string | undefined {
  if (expr.kind === 'ident') return expr.name;
  if (expr.kind !== 'select' || expr.test) return undefined;
  const prefix = qualifiedName(expr.operand);
  return prefix === undefined ? undefined : `${prefix}.${expr.field}`;
}
