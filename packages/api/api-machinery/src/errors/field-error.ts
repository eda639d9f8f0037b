import { counted } from '@trireme/base';
import { formatJson } from '@trireme/schema';
import { goFloat } from './go-print.ts';
import { goQuote } from './go-quote.ts';

/** An error that validation found. `type` becomes the `reason` of the Status cause. */
export interface FieldError {
  readonly type:
    | 'FieldValueRequired'
    | 'FieldValueInvalid'
    | 'FieldValueNotSupported'
    | 'FieldValueForbidden'
    | 'FieldValueDuplicate'
    | 'FieldValueTooLong'
    | 'FieldValueTooShort'
    | 'FieldValueTooMany'
    | 'FieldValueTooFew'
    | 'FieldValueNotFound'
    | 'FieldValueTypeInvalid'
    | 'InternalError';
  /** 'spec.containers[0].name' */
  readonly field: string;
  /** The value to print, for types whose message has one. Undefined is left out; null is printed. */
  readonly badValue?: unknown;
  readonly detail: string;
  /** True for a violation in a part that an update leaves unchanged. It is a warning, and does not refuse the update. */
  readonly isRatcheted?: boolean;
}

const titles: Readonly<Record<FieldError['type'], string>> = {
  FieldValueRequired: 'Required value',
  FieldValueInvalid: 'Invalid value',
  FieldValueNotSupported: 'Unsupported value',
  FieldValueForbidden: 'Forbidden',
  FieldValueDuplicate: 'Duplicate value',
  FieldValueTooLong: 'Too long',
  FieldValueTooShort: 'Too short',
  FieldValueTooMany: 'Too many',
  FieldValueTooFew: 'Too few',
  FieldValueNotFound: 'Not found',
  FieldValueTypeInvalid: 'Invalid value',
  InternalError: 'Internal error',
};

const withoutValue: ReadonlySet<FieldError['type']> = new Set([
  'FieldValueRequired',
  'FieldValueForbidden',
  'FieldValueTooLong',
  'FieldValueTooShort',
  'InternalError',
]);

function shown(value: unknown): string {
  if (typeof value === 'string') return goQuote(value);
  return typeof value === 'number' && !Number.isInteger(value) ? goFloat(value) : goJson(value);
}

/** Go's JSON encoder escapes the characters that have a meaning in HTML. */
function goJson(value: unknown): string {
  const text = formatJson(value) ?? 'null';
  return text.replaceAll(/[<>&]/g, (char) => `\\u00${char.charCodeAt(0).toString(16)}`);
}

/** The message without the field, for a Status cause: `Invalid value: "x": must be ...`. */
export function fieldErrorBody(error: FieldError): string {
  let body = titles[error.type];
  if (!withoutValue.has(error.type) && error.badValue !== undefined) {
    const value = error.badValue;
    body += `: ${shown(value)}`;
  }
  return error.detail === '' ? body : `${body}: ${error.detail}`;
}

/** `spec.replicas: Invalid value: -1: must be greater than or equal to 0` */
export function fieldErrorMessage(error: FieldError): string {
  return `${error.field}: ${fieldErrorBody(error)}`;
}

const maxFindings = 1000;
const maxFindingsLength = 256 * 1024;

/** The errors or warnings that an answer has room for. A small request can cause many, and each can quote the same long value. */
export function firstFindings<T>(findings: readonly T[], textOf: (finding: T) => string): readonly T[] {
  let length = 0;
  for (const [i, finding] of findings.entries()) {
    if (i === maxFindings || length > maxFindingsLength) return findings.slice(0, i);
    length += textOf(finding).length;
  }
  return findings;
}

/** One text for all errors, without duplicates: a single message, several in brackets, or '' if there are none. */
export function aggregateFieldErrors(errors: readonly FieldError[]): string {
  const messages = [...new Set(errors.map(fieldErrorMessage))];
  return messages.length > 1 ? `[${messages.join(', ')}]` : (messages[0] ?? '');
}

/** A field's path as text, or a `FieldPath`. */
export type FieldLike = string | { toString(): string };

/** Constructors of validation errors, with upstream's messages. */
export const fieldErrors = {
  required: (field: FieldLike, detail = ''): FieldError => ({
    type: 'FieldValueRequired',
    field: String(field),
    detail,
  }),
  invalid: (field: FieldLike, badValue: unknown, detail: string): FieldError => ({
    type: 'FieldValueInvalid',
    field: String(field),
    badValue,
    detail,
  }),
  typeInvalid: (field: FieldLike, badValue: unknown, detail: string): FieldError => ({
    type: 'FieldValueTypeInvalid',
    field: String(field),
    badValue,
    detail,
  }),
  notSupported: (field: FieldLike, badValue: unknown, supported: readonly string[]): FieldError => ({
    type: 'FieldValueNotSupported',
    field: String(field),
    badValue,
    detail: supported.length === 0 ? '' : `supported values: ${supported.map(goQuote).join(', ')}`,
  }),
  forbidden: (field: FieldLike, detail: string): FieldError => ({
    type: 'FieldValueForbidden',
    field: String(field),
    detail,
  }),
  duplicate: (field: FieldLike, badValue: unknown): FieldError => ({
    type: 'FieldValueDuplicate',
    field: String(field),
    badValue,
    detail: '',
  }),
  notFound: (field: FieldLike, badValue: unknown): FieldError => ({
    type: 'FieldValueNotFound',
    field: String(field),
    badValue,
    detail: '',
  }),
  tooLong: (field: FieldLike, maxBytes: number): FieldError => ({
    type: 'FieldValueTooLong',
    field: String(field),
    detail: maxBytes < 0 ? 'value is too long' : `may not be more than ${counted(maxBytes, 'byte')}`,
  }),
  tooMany: (field: FieldLike, actual: number, max: number): FieldError => ({
    type: 'FieldValueTooMany',
    field: String(field),
    badValue: actual < 0 ? undefined : actual,
    detail: max < 0 ? 'has too many items' : `must have at most ${counted(max, 'item')}`,
  }),
  internal: (field: FieldLike, detail: string): FieldError => ({
    type: 'InternalError',
    field: String(field),
    detail,
  }),
} as const;
