import { getOwn } from '@trireme/base';
import { type DateParts, datePartsOf } from '../values/time.ts';
import { Duration, Failure, List, Mapping, Optional, Timestamp, Uint, type Value, ValueMap } from '../values/value.ts';
import { fn, method, type Overload } from './signature.ts';

const dateFunctions: readonly (readonly [name: string, id: string, read: (parts: DateParts) => number])[] = [
  ['getFullYear', 'year', ({ year }) => year],
  ['getMonth', 'month', ({ month }) => month],
  ['getDayOfYear', 'day_of_year', ({ dayOfYear }) => dayOfYear],
  ['getDayOfMonth', 'day_of_month', ({ day }) => day - 1],
  ['getDate', 'day_of_month_1_based', ({ day }) => day],
  ['getDayOfWeek', 'day_of_week', ({ weekday }) => weekday],
  ['getHours', 'hours', ({ hours }) => hours],
  ['getMinutes', 'minutes', ({ minutes }) => minutes],
  ['getSeconds', 'seconds', ({ seconds }) => seconds],
  ['getMilliseconds', 'milliseconds', ({ milliseconds }) => milliseconds],
];
const unitNanos: Readonly<Record<string, bigint>> = {
  hours: 3_600_000_000_000n,
  minutes: 60_000_000_000n,
  seconds: 1_000_000_000n,
  milliseconds: 1_000_000n,
};

/** Parts of timestamps and durations. */
export const timeFunctions: readonly Overload[] = dateFunctions.flatMap(([name, id, read]) => {
  const part = (timestamp: Timestamp, zone = 'UTC'): Value => {
    const parts = datePartsOf(timestamp, zone);
    return parts instanceof Failure ? parts : BigInt(read(parts));
  };
  const unit = getOwn(unitNanos, id);
  return [
    method(name, `timestamp_to_${id}`, '(timestamp): int', (timestamp: Timestamp) => part(timestamp)),
    method(name, `timestamp_to_${id}_with_tz`, '(timestamp, string): int', part),
    ...(unit === undefined
      ? []
      : [method(name, `duration_to_${id}`, '(duration): int', ({ nanos }: Duration) => nanos / unit)]),
  ];
});

/** The zero value of Go's time. */
const startOfYear1 = -62_135_596_800_000_000_000n;

function isZero(value: Value): boolean {
  if (value instanceof Uint) return value.value === 0n;
  if (value instanceof Duration) return value.nanos === 0n;
  if (value instanceof Timestamp) return value.nanos === startOfYear1;
  if (value instanceof List || value instanceof Mapping) return value.size === 0;
  if (value instanceof Uint8Array) return value.length === 0;
  return value === null || value === false || value === '' || value === 0 || value === 0n;
}

/** `or` and `orValue` are not here, because they evaluate their argument only if they need it. */
export const optionalFunctions: readonly Overload[] = [
  fn('optional.of', 'optional_of', '(A): optional(A)', (value: Value) => new Optional(value)),
  fn('optional.ofNonZeroValue', 'optional_ofNonZeroValue', '(A): optional(A)', (value: Value) =>
    isZero(value) ? Optional.none : new Optional(value),
  ),
  fn('optional.none', 'optional_none', '(): optional(A)', () => Optional.none),
  method('value', 'optional_value', '(optional(A)): A', ({ value }: Optional) =>
    value === undefined ? new Failure('optional.none() dereference') : value,
  ),
  method('hasValue', 'optional_hasValue', '(optional(A)): bool', ({ value }: Optional) => value !== undefined),
];

/** Macros that build maps call these. */
export const mapFunctions: readonly Overload[] = [
  fn(
    'cel.@mapInsert',
    '@mapInsert_map_key_value',
    '(map(A, B), A, B): map(A, B)',
    (map: Mapping, key: Value, value: Value) => insert(map, [[key, value]]),
  ),
  fn('cel.@mapInsert', '@mapInsert_map_map', '(map(A, B), map(A, B)): map(A, B)', (map: Mapping, added: Mapping) =>
    insert(map, entriesOf(added)),
  ),
];

function entriesOf(map: Mapping): readonly (readonly [Value, Value])[] {
  return map.keys().map((key) => [key, map.find(key) as Value] as const);
}

function insert(map: Mapping, added: readonly (readonly [Value, Value])[]): Value {
  const repeated = added.find(([key]) => map.find(key) !== undefined);
  if (repeated) return new Failure(`insert failed: key ${String(repeated[0])} already exists`);
  return ValueMap.of([...entriesOf(map), ...added]);
}
