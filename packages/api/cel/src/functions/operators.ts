import { concatBytes } from '@trireme/base';
import { compare, equal } from '../values/equality.ts';
import { maxInt, maxUint, minInt } from '../values/integers.ts';
import { mergeKeyedLists } from '../values/keyed-lists.ts';
import { durationOf, timestampOf } from '../values/time.ts';
import {
  type Duration,
  Failure,
  type List,
  type Mapping,
  type Timestamp,
  Uint,
  type Value,
  ValueList,
} from '../values/value.ts';
import { fn, type Implementation, type Overload } from './signature.ts';

type Arithmetic<T> = (a: T, b: T) => T | Failure;

const ints =
  (calculate: Arithmetic<bigint>): Implementation =>
  (a: bigint, b: bigint) => {
    const result = calculate(a, b);
    if (result instanceof Failure) return result;
    return result < minInt || result > maxInt ? new Failure('integer overflow') : result;
  };

const uints =
  (calculate: Arithmetic<bigint>): Implementation =>
  (a: Uint, b: Uint) => {
    const result = calculate(a.value, b.value);
    if (result instanceof Failure) return result;
    return result < 0n || result > maxUint ? new Failure('unsigned integer overflow') : new Uint(result);
  };

const doubles =
  (calculate: (a: number, b: number) => number): Implementation =>
  (a: number, b: number) =>
    calculate(a, b);

const add: Arithmetic<bigint> = (a, b) => a + b;
const subtract: Arithmetic<bigint> = (a, b) => a - b;
const multiply: Arithmetic<bigint> = (a, b) => a * b;
const divide: Arithmetic<bigint> = (a, b) => (b === 0n ? new Failure('division by zero') : a / b);
const modulo: Arithmetic<bigint> = (a, b) => (b === 0n ? new Failure('modulus by zero') : a % b);

function concatLists(a: List, b: List): List {
  if (a.keys) return mergeKeyedLists(a, b, a.keys);
  if (b.size === 0) return a;
  const items: Value[] = [];
  for (const list of [a, b]) for (let i = 0; i < list.size; i++) items.push(list.at(i));
  return new ValueList(items);
}

/** Reading an item may fail; a later match still counts. */
export function listHas(list: List, value: Value): boolean | Failure {
  let failure: Failure | undefined;
  for (let i = 0; i < list.size; i++) {
    const same = equal(list.at(i), value);
    if (same === true) return true;
    if (same instanceof Failure) failure ??= same;
  }
  return failure ?? false;
}

const arithmetic: readonly Overload[] = [
  fn('_+_', 'add_int64', '(int, int): int', ints(add)),
  fn('_+_', 'add_uint64', '(uint, uint): uint', uints(add)),
  fn(
    '_+_',
    'add_double',
    '(double, double): double',
    doubles((a, b) => a + b),
  ),
  fn('_+_', 'add_string', '(string, string): string', (a: string, b: string) => a + b),
  fn('_+_', 'add_bytes', '(bytes, bytes): bytes', (a: Uint8Array, b: Uint8Array) => concatBytes([a, b])),
  fn('_+_', 'add_list', '(list(A), list(A)): list(A)', concatLists),
  fn('_+_', 'add_duration_duration', '(duration, duration): duration', (a: Duration, b: Duration) =>
    durationOf(a.nanos + b.nanos),
  ),
  fn('_+_', 'add_duration_timestamp', '(duration, timestamp): timestamp', (a: Duration, b: Timestamp) =>
    timestampOf(a.nanos + b.nanos, b.offsetMinutes),
  ),
  fn('_+_', 'add_timestamp_duration', '(timestamp, duration): timestamp', (a: Timestamp, b: Duration) =>
    timestampOf(a.nanos + b.nanos, a.offsetMinutes),
  ),
  fn('_-_', 'subtract_int64', '(int, int): int', ints(subtract)),
  fn('_-_', 'subtract_uint64', '(uint, uint): uint', uints(subtract)),
  fn(
    '_-_',
    'subtract_double',
    '(double, double): double',
    doubles((a, b) => a - b),
  ),
  fn('_-_', 'subtract_duration_duration', '(duration, duration): duration', (a: Duration, b: Duration) =>
    durationOf(a.nanos - b.nanos),
  ),
  fn('_-_', 'subtract_timestamp_duration', '(timestamp, duration): timestamp', (a: Timestamp, b: Duration) =>
    timestampOf(a.nanos - b.nanos, a.offsetMinutes),
  ),
  fn('_-_', 'subtract_timestamp_timestamp', '(timestamp, timestamp): duration', (a: Timestamp, b: Timestamp) =>
    durationOf(a.nanos - b.nanos),
  ),
  fn('_*_', 'multiply_int64', '(int, int): int', ints(multiply)),
  fn('_*_', 'multiply_uint64', '(uint, uint): uint', uints(multiply)),
  fn(
    '_*_',
    'multiply_double',
    '(double, double): double',
    doubles((a, b) => a * b),
  ),
  fn('_/_', 'divide_int64', '(int, int): int', ints(divide)),
  fn('_/_', 'divide_uint64', '(uint, uint): uint', uints(divide)),
  fn(
    '_/_',
    'divide_double',
    '(double, double): double',
    doubles((a, b) => a / b),
  ),
  fn('_%_', 'modulo_int64', '(int, int): int', ints(modulo)),
  fn('_%_', 'modulo_uint64', '(uint, uint): uint', uints(modulo)),
  fn('-_', 'negate_int64', '(int): int', (a: bigint) => (a === minInt ? new Failure('integer overflow') : -a)),
  fn('-_', 'negate_double', '(double): double', (a: number) => -a),
];

const orderedTypes = ['bool', 'int64', 'uint64', 'double', 'string', 'bytes', 'timestamp', 'duration'];
const numberTypes = ['int64', 'uint64', 'double'];

/** One overload for each ordered type, and one for each pair of different number types. */
function comparison(operator: string, id: string, holds: (order: number) => boolean): readonly Overload[] {
  const call = (a: Value, b: Value): Value => {
    const order = compare(a, b);
    return order instanceof Failure ? order : holds(order);
  };
  const pairs: readonly (readonly [string, string])[] = [
    ...orderedTypes.map((type) => [type, type] as const),
    ...numberTypes.flatMap((a) => numberTypes.flatMap((b) => (a === b ? [] : [[a, b] as const]))),
  ];
  return pairs.map(([a, b]) => {
    const signature = `(${a}, ${b}): bool`.replaceAll('int64', 'int');
    return fn(operator, `${id}_${a === b ? a : `${a}_${b}`}`, signature, call);
  });
}

const notEqual = (a: Value, b: Value): Value => {
  const same = equal(a, b);
  return same instanceof Failure ? same : !same;
};

/** The operators, except for those that do not evaluate all their operands. */
export const operators: readonly Overload[] = [
  ...arithmetic,
  ...comparison('_<_', 'less', (order) => order < 0),
  ...comparison('_<=_', 'less_equals', (order) => order <= 0),
  ...comparison('_>_', 'greater', (order) => order > 0),
  ...comparison('_>=_', 'greater_equals', (order) => order >= 0),
  fn('_==_', 'equals', '(A, A): bool', equal),
  fn('_!=_', 'not_equals', '(A, A): bool', notEqual),
  fn('!_', 'logical_not', '(bool): bool', (value: boolean) => !value),
  fn('@in', 'in_list', '(A, list(A)): bool', (value: Value, list: List) => listHas(list, value)),
  fn('@in', 'in_map', '(A, map(A, B)): bool', (key: Value, map: Mapping) => map.has(key)),
];
