import {
  addQuantities,
  compareQuantities,
  type FieldPath,
  fieldErrors,
  formatQuantity,
  type Quantity,
  quantityAsNumber,
  quantityValue,
  tryParseQuantity,
  zeroQuantity,
} from '@trireme/api-machinery';
import type { CapacityRequestPolicy, CapacityRequestPolicyRange } from '@trireme/schema/types/resource/v1';
import type { Findings } from '../../field-rules.ts';
import { validateSet } from '../list-rules.ts';

const maxValues = 10;

const amountOf = (text: string): Quantity => tryParseQuantity(text) ?? zeroQuantity;
const wholeOf = (text: string): number => quantityValue(amountOf(text));
const isMore = (a: string, b: string): boolean => compareQuantities(amountOf(a), amountOf(b)) > 0;

/** Checks which amounts of a shared device a claim can request. `capacity` is all that the device has. */
export function* validateRequestPolicy(policy: CapacityRequestPolicy, capacity: string, path: FieldPath): Findings {
  const { validValues = [], validRange, default: usual } = policy;
  if (validValues.length > 0 && validRange) {
    const message =
      'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time';
    yield fieldErrors.forbidden(path, message);
  } else if (validValues.length > 0) {
    if (usual === undefined) yield fieldErrors.required(path.child('default'), 'required when validValues is defined');
    else yield* validateValues(validValues, usual, capacity, path.child('validValues'));
  } else if (validRange) {
    if (usual === undefined) yield fieldErrors.required(path.child('default'), 'required when validRange is defined');
    else yield* validateRange(validRange, usual, capacity, path.child('validRange'));
  }
}

function* validateValues(values: readonly string[], usual: string, capacity: string, path: FieldPath): Findings {
  for (const [i, value] of values.entries()) {
    if (i > 0 && isMore(values[i - 1] ?? '0', value)) {
      yield fieldErrors.invalid(path.index(i), value, 'values must be sorted in ascending order');
    }
  }
  yield* validateSet(
    values,
    maxValues,
    path,
    function* (value, field) {
      if (!isMore(value, capacity)) return;
      yield fieldErrors.invalid(field, value, `option is larger than capacity value: ${capacity}`);
    },
    (value) => String(quantityAsNumber(amountOf(value))),
  );
  if (values.some((value) => compareQuantities(amountOf(value), amountOf(usual)) === 0)) return;
  yield fieldErrors.invalid(path, usual, 'default value is not valid according to the requestPolicy');
}

function* validateRange(
  { min, max, step }: CapacityRequestPolicyRange,
  usual: string,
  capacity: string,
  path: FieldPath,
): Findings {
  if (!min) {
    yield fieldErrors.required(path.child('min'), 'required when validRange is defined');
    return;
  }
  const tooLarge = (name: string): string => `${name} is larger than capacity value: ${capacity}`;
  if (isMore(min, capacity)) yield fieldErrors.invalid(path.child('min'), min, tooLarge('min'));
  if (isMore(min, usual)) yield fieldErrors.invalid(path.child('default'), usual, `default is less than min: ${min}`);
  if (max !== undefined) {
    const field = path.child('max');
    if (isMore(min, max)) yield fieldErrors.invalid(field, min, `min is larger than max: ${max}`);
    if (isMore(max, capacity)) yield fieldErrors.invalid(field, max, tooLarge('max'));
    if (isMore(usual, max)) yield fieldErrors.invalid(path.child('default'), usual, `default is more than max: ${max}`);
  }
  if (step === undefined) return;
  if (!isMore(step, '0')) {
    yield fieldErrors.invalid(path.child('step'), step, 'must be greater than zero');
    return;
  }
  const next = formatQuantity(addQuantities(amountOf(min), amountOf(step)));
  if (isMore(next, capacity)) yield fieldErrors.invalid(path.child('step'), step, tooLarge(`one step ${next}`));
  for (const value of max === undefined ? [usual] : [usual, max]) {
    const distance = amountOf(value).nanos - amountOf(min).nanos;
    if (distance % amountOf(step).nanos === 0n) continue;
    // By default, Kubernetes rounds the amounts up to whole numbers first.
    if ((wholeOf(value) - wholeOf(min)) % wholeOf(step) === 0) continue;
    const message = `value is not a multiple of a given step (${step}) from (${min})`;
    yield fieldErrors.invalid(path.child('step'), value, message);
  }
}
