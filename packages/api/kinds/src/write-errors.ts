import type { FieldError } from '@trireme/api-machinery';
import { fieldErrorMessage } from '@trireme/api-machinery';
import { countSteps } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { Kind } from './kind.ts';

/** A write of an object. */
export interface Write<T extends ApiObject = ApiObject> {
  readonly kind: Kind<T>;
  readonly object: T;
  /** The object before an update. */
  readonly old: T | undefined;
  readonly subresource: string;
}

/** The errors by the kind's rules for this subresource, or by its general rules if it has none for it. */
export function writeErrors<T extends ApiObject>({ kind, object, old, subresource }: Write<T>): readonly FieldError[] {
  if (!old) return [...(kind.validateCreate?.(object) ?? []), ...kind.validate(object)];
  const special = kind.subresources?.[subresource];
  if (special) return special.validate(object, old);
  const errorsOf = (next: T): readonly FieldError[] =>
    subresource === 'status'
      ? (kind.validateStatusUpdate?.(next, old) ?? [])
      : [...kind.validate(next), ...kind.validateUpdate(next, old)];
  // The rules of a custom resource can demand a change, and its schema decides itself what may stay.
  return kind.schema ? errorsOf(object) : ratcheted(errorsOf, object, old);
}

/**
 * Marks the errors that the stored object has too, so that they only warn. An earlier release with fewer rules may have stored it,
 * and it must still get a new status and lose its finalizers.
 */
export function ratcheted<T>(errorsOf: (object: T) => readonly FieldError[], object: T, old: T): readonly FieldError[] {
  const errors = errorsOf(object);
  if (errors.length === 0) return errors;
  const known = new Set(errorsOf(old).map(faultOf));
  if (known.size === 0) return errors;
  return errors.map((error) => (known.has(faultOf(error)) ? { ...error, isRatcheted: true } : error));
}

/** Without indexes, because a list can change its order. */
function faultOf(error: FieldError): string {
  const fault = fieldErrorMessage({ ...error, field: error.field.replaceAll(/\[\d+\]/g, '[]') });
  countSteps(fault.length / 20);
  return fault;
}
