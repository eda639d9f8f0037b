import type { FieldError } from '@trireme/api-machinery';
import type { JsonValue } from '@trireme/base';
import { messageOf } from '@trireme/base';
import { builtinTypes, decodeObject, parseExactJson } from '@trireme/schema';
import type { Findings } from './field-rules.ts';
import { zeroRequired } from './zero-required.ts';
/**
 * Checks an annotation that holds JSON, from the time before a field replaced it. `read` decodes the value, and `refuse` makes the
 * error for a text that it cannot decode.
 */
export function* validateJsonAnnotation<T>(
  text: string | undefined,
  read: (value: JsonValue) => T,
  refuse: (reason: string) => FieldError,
  validate: (value: T) => Findings,
): Findings {
  if (!text) return;
  let value: T;
  try {
    value = read(parseExactJson(text) as JsonValue);
  } catch (error) {
    yield refuse(messageOf(error));
    return;
  }
  yield* validate(value);
}

/** Decodes a value as a built-in type, with zero values for its required fields. Throws if it does not fit. */
export function decodeAs<T extends object>(typeId: string, value: JsonValue): T {
  return zeroRequired(typeId, decodeObject(builtinTypes, typeId, value).value as unknown as T);
}
