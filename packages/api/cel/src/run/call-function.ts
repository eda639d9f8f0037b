import { getOwn, invariant } from '@trireme/base';
import { actualCost } from '../cost/actual-cost.ts';
import { fitsType } from '../functions/fits-type.ts';
import type { Overload } from '../functions/signature.ts';
import type { CelType } from '../types/cel-type.ts';
import { Failure, keyOf, noSuchOverload, Optional, type Value, ValueList } from '../values/value.ts';
import { constant, constantOf, isConstant } from './constant.ts';
import { Frame, perCallLimit, type Step } from './frame.ts';
import { optionalField, unwrapOptional } from './optional-field.ts';

/** A call of a function or an operator. With more than one overload, the values decide. */
export function callFunction(name: string, overloads: readonly Overload[], args: readonly Step[]): Step {
  const lazy = getOwn(lazyFunctions, name);
  if (lazy) return lazy(...(args as [Step, Step, Step]));
  const search = name === '@in' ? searchConstant(args as [Step, Step]) : undefined;
  if (search) return search;
  invariant(overloads.length > 0, `${name} has no overload`);
  const call = callOverload(overloads, args);
  return conversions.has(name) && args.every(isConstant) ? evaluated(call) : call;
}

/** Functions that are evaluated once if their argument is a literal, and then cost nothing. */
const conversions = new Set([
  'bool',
  'bytes',
  'double',
  'duration',
  'dyn',
  'int',
  'string',
  'timestamp',
  'type',
  'uint',
]);

function evaluated(call: Step): Step {
  const value = call(new Frame(perCallLimit));
  return value instanceof Failure ? call : constant(value);
}

/** `x in ['a', 'b']` costs nothing but `x`, because a constant list becomes a set. */
function searchConstant([item, list]: readonly [Step, Step]): Step | undefined {
  const values = constantOf(list);
  if (!(values instanceof ValueList)) return undefined;
  const keys = new Set(values.items.map(keyOf));
  if (keys.has(undefined)) return undefined;
  return (frame) => {
    const value = item(frame);
    return value instanceof Failure ? value : keys.has(keyOf(value));
  };
}

/** Calls the first overload that takes the values. Static types do not rule out null, or data of another type. */
function callOverload(overloads: readonly Overload[], args: readonly Step[]): Step {
  const candidates = overloads.map((overload) => ({
    // Access to items checks the index itself, which can be any number.
    types: overload.name.startsWith('_[') ? overload.args.slice(0, 1) : overload.args,
    call: overload.call as (...values: readonly Value[]) => Value,
    costOf: actualCost(overload),
  }));
  return (frame) => {
    const values: Value[] = [];
    for (const arg of args) {
      const value = arg(frame);
      if (value instanceof Failure) return value;
      values.push(value);
    }
    for (const { types, call, costOf } of candidates) {
      if (!fitTypes(values, types)) continue;
      const result = call(...values);
      frame.spend(costOf(values, result));
      return result;
    }
    return noSuchOverload;
  };
}

function fitTypes(values: readonly Value[], types: readonly CelType[]): boolean {
  for (let i = 0; i < types.length; i++) if (!fitsType(values[i] as Value, types[i] as CelType)) return false;
  return true;
}

/** `&&` and `||`: a decisive value on either side hides a failure on the other. */
const logic =
  (decisive: boolean) =>
  (left: Step, right: Step): Step =>
  (frame) => {
    const first = left(frame);
    if (first === decisive) return decisive;
    const second = right(frame);
    if (second === decisive) return decisive;
    if (typeof first === 'boolean' && typeof second === 'boolean') return !decisive;
    return [first, second].find((value) => value instanceof Failure) ?? noSuchOverload;
  };

const lazyFunctions: Readonly<Record<string, (...args: [Step, Step, Step]) => Step>> = {
  '_&&_': logic(false),
  '_||_': logic(true),
  '_?_:_': (condition, whenTrue, whenFalse) => (frame) => {
    const value = condition(frame);
    if (typeof value !== 'boolean') return value instanceof Failure ? value : noSuchOverload;
    return (value ? whenTrue : whenFalse)(frame);
  },
  '@not_strictly_false': (value) => (frame) => {
    frame.spend(1);
    return value(frame) !== false;
  },
  or: (optional, other) => (frame) => {
    const value = optional(frame);
    return value instanceof Optional && value.value === undefined ? other(frame) : value;
  },
  orValue: (optional, other) => (frame) => {
    const value = optional(frame);
    if (!(value instanceof Optional)) return value instanceof Failure ? value : noSuchOverload;
    return value.value === undefined ? other(frame) : value.value;
  },
  '_?._': (operand, field) => (frame) => {
    const value = operand(frame);
    frame.spend(1);
    return value instanceof Failure ? value : optionalField(unwrapOptional(value), String(field(frame)));
  },
};
