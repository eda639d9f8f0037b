import { fromBase64, toBase64 } from '@trireme/base';
import { formatJson } from '../json/exact-json.ts';
import { splitQuantity } from '../split-quantity.ts';
import type { Scalar } from '../type-table.ts';
import type { DecodeContext } from './decode-context.ts';
import { isNumber } from './go-kind.ts';
import { parseTime, type TimePrecision } from './go-time.ts';

/** Returns the value in canonical form: the same value if it is canonical already. The value is never null. */
export type Check = (value: unknown, context: DecodeContext) => unknown;

const int32Max = 2 ** 31 - 1;
const int64Max = 2n ** 63n - 1n;

export function scalarCheck(scalar: Scalar, goType: string): Check {
  switch (scalar) {
    case 'string':
      return (value, context) => (typeof value === 'string' ? value : context.mismatch(value, goType, 'string'));
    case 'boolean':
      return (value, context) => (typeof value === 'boolean' ? value : context.mismatch(value, goType, 'bool'));
    case 'number':
      return (value, context) =>
        isNumber(value) && Number.isFinite(Number(value)) ? value : context.mismatch(value, goType, 'float64');
    case 'int32':
      return (value, context) => (isInteger(value, int32Max) ? value : context.mismatch(value, goType, 'int32'));
    case 'int64':
      return (value, context) => (isInteger(value, int64Max) ? value : context.mismatch(value, goType, 'int64'));
    case 'string:byte':
      return (value, context) => checkBase64(value, context, goType);
  }
}

function isInteger(value: unknown, max: number | bigint): boolean {
  if (typeof value === 'bigint') return value <= max && value >= -BigInt(max) - 1n;
  return (
    typeof value === 'number' &&
    Number.isInteger(value) &&
    value <= max &&
    value >= -Number(max) - 1 &&
    value > -(2 ** 63)
  );
}

function checkBase64(value: unknown, context: DecodeContext, goType: string): unknown {
  if (typeof value !== 'string') return context.mismatch(value, goType, 'slice');
  if (value.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(value)) return value;
  const bytes = /[\r\n]/.test(value) ? fromBase64(value) : undefined;
  if (bytes) return toBase64(bytes);
  return context.refuseBytes(`illegal base64 data at input byte ${base64ErrorOffset(value)}`);
}

/** The offset in the error of Go's decoder: the first invalid character, or the start of an incomplete group. */
function base64ErrorOffset(text: string): number {
  const foreign = text.search(/[^A-Za-z0-9+/\r\n]/);
  if (foreign >= 0) return foreign;
  const digits = text.replaceAll(/[\r\n]/g, '').length;
  return digits - (digits % 4);
}

export function timeCheck(precision: TimePrecision): Check {
  return (value, context) => {
    if (typeof value !== 'string') return context.ownMismatch(value, 'string', 'string');
    const parsed = parseTime(value, precision);
    return 'error' in parsed ? context.refuse(parsed.error) : parsed.text;
  };
}

/** A million digits take a second at each conversion, also in the scheduler and the controllers. */
const maxQuantityLength = 10_000;

/** Accepts a quantity as text or as a number. The result is text. */
export const checkQuantity: Check = (value, context) => {
  const text = typeof value === 'string' ? value.trim() : isNumber(value) ? String(value) : undefined;
  const parts = splitQuantity(text ?? formatJson(value));
  if (typeof parts === 'string') return context.refuse(parts);
  if (text === undefined) return context.refuse('unable to parse quantity');
  if (text.length > maxQuantityLength) return context.refuse(`a quantity has at most ${maxQuantityLength} characters`);
  return context.canonicalQuantity ? context.canonicalQuantity(text) : text;
};

export const checkIntOrString: Check = (value, context) =>
  typeof value === 'string' || isInteger(value, int32Max) ? value : context.ownMismatch(value, 'int32', 'int32');

export const checkAny: Check = (value) => value;
