import {
  compareQuantities,
  type FieldPath,
  fieldErrors,
  fieldPath,
  type Quantity,
  qualifiedNameErrors,
  quantityMilliValue,
  tryParseQuantity,
} from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { LimitRange, LimitRangeItem } from '@trireme/schema/types/core/v1';
import { type Findings, mustFit } from '../../field-rules.ts';
import { allowsOvercommit } from '../../pod-template/resource-names.ts';
import { validateContainerResourceName, validateResourceName } from '../../pod-template/validate-resources.ts';

const types = ['Pod', 'Container', 'PersistentVolumeClaim'];

function* validateType(type: string, path: FieldPath): Findings {
  const messages = qualifiedNameErrors(type);
  yield* mustFit(() => messages, path, type);
  if (messages.length === 0 && !type.includes('/') && !types.includes(type)) {
    yield fieldErrors.invalid(path, type, 'must be a standard limit type or fully qualified');
  }
}

function* validateNames(item: LimitRangeItem, field: keyof LimitRangeItem, path: FieldPath): Findings {
  const rule = item.type === 'Pod' || item.type === 'Container' ? validateContainerResourceName : validateResourceName;
  for (const name of Object.keys(item[field] ?? {})) yield* rule(name, path.child(field).key(name));
}

type Field = 'min' | 'max' | 'default' | 'defaultRequest';

/** Pairs of amounts that must be in ascending order, and the field that the error names. */
const orders: readonly (readonly [lower: Field, upper: Field, named: Field])[] = [
  ['min', 'max', 'min'],
  ['min', 'defaultRequest', 'defaultRequest'],
  ['defaultRequest', 'max', 'defaultRequest'],
  ['defaultRequest', 'default', 'defaultRequest'],
  ['min', 'default', 'default'],
  ['default', 'max', 'default'],
];

function* validateOrder(item: LimitRangeItem, name: string, path: FieldPath): Findings {
  for (const [lower, upper, named] of orders) {
    const [low, high] = [getOwn(item[lower], name), getOwn(item[upper], name)];
    const [least, most] = [parsed(low), parsed(high)];
    if (!least || !most || compareQuantities(least, most) <= 0) continue;
    const limit = lower === 'defaultRequest' ? 'default limit value' : 'default value';
    const words = { min: 'min value', max: 'max value', default: limit, defaultRequest: 'default request value' };
    const message = `${words[lower]} ${low} is greater than ${words[upper]} ${high}`;
    // As upstream, an error about the default limit shows the other amount.
    const shown = named !== 'default' ? named : lower === 'default' ? upper : lower;
    yield fieldErrors.invalid(path.child(named).key(name), item[shown]?.[name], message);
  }
}

const parsed = (text: string | undefined): Quantity | undefined =>
  text === undefined ? undefined : tryParseQuantity(text);

function* validateRatio(item: LimitRangeItem, name: string, path: FieldPath): Findings {
  const text = getOwn(item.maxLimitRequestRatio, name);
  const ratio = parsed(text);
  if (!ratio) return;
  const place = path.child('maxLimitRequestRatio').key(name);
  if (quantityMilliValue(ratio) < 1000) yield fieldErrors.invalid(place, text, `ratio ${text} is less than 1`);
  const [min, max] = [parsed(getOwn(item.min, name)), parsed(getOwn(item.max, name))];
  if (!min || !max) return;
  const greatest = quantityMilliValue(max) / quantityMilliValue(min);
  if (quantityMilliValue(ratio) / 1000 > greatest) {
    yield fieldErrors.invalid(place, text, `ratio ${text} is greater than max/min = ${greatest.toFixed(6)}`);
  }
}

/** Resources such as devices have the same request and limit. */
function* validateEqual(item: LimitRangeItem, name: string, path: FieldPath): Findings {
  const [limit, request] = [getOwn(item.default, name), getOwn(item.defaultRequest, name)];
  const [most, least] = [parsed(limit), parsed(request)];
  if (allowsOvercommit(name) || !most || !least || compareQuantities(most, least) === 0) return;
  const message = `default value ${limit} must equal to defaultRequest value ${request} in ${name}`;
  yield fieldErrors.invalid(path.child('defaultRequest').key(name), request, message);
}

function* validateItem(item: LimitRangeItem, path: FieldPath): Findings {
  yield* validateNames(item, 'max', path);
  yield* validateNames(item, 'min', path);
  const limited = { ...item.max, ...item.min };
  const compared = item.type === 'Pod' ? limited : { ...limited, ...item.default, ...item.defaultRequest };
  for (const field of ['default', 'defaultRequest'] as const) {
    if (item.type !== 'Pod') yield* validateNames(item, field, path);
    else if (Object.keys(item[field] ?? {}).length > 0) {
      yield fieldErrors.forbidden(path.child(field), "may not be specified when `type` is 'Pod'");
    }
  }
  if (item.type === 'PersistentVolumeClaim' && limited.storage === undefined) {
    const message = 'either minimum or maximum storage value is required, but neither was provided';
    yield fieldErrors.required(path.child('limits'), message);
  }
  yield* validateNames(item, 'maxLimitRequestRatio', path);
  const checked = item.type === 'Pod' ? { ...item, default: undefined, defaultRequest: undefined } : item;
  for (const name of Object.keys({ ...compared, ...item.maxLimitRequestRatio })) {
    yield* validateOrder(checked, name, path);
    yield* validateRatio(checked, name, path);
    yield* validateEqual(checked, name, path);
  }
}

export function* validateLimitRange({ spec }: LimitRange): Findings {
  const path = fieldPath('spec', 'limits');
  const seen = new Set<string>();
  for (const [i, item] of (spec.limits ?? []).entries()) {
    const itemPath = path.index(i);
    yield* validateType(item.type, itemPath.child('type'));
    if (seen.has(item.type)) yield fieldErrors.duplicate(itemPath.child('type'), item.type);
    seen.add(item.type);
    yield* validateItem(item, itemPath);
  }
}
