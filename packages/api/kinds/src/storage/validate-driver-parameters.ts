import { type FieldPath, fieldErrors, fieldPath, qualifiedNameErrors } from '@trireme/api-machinery';
import { utf8Length } from '@trireme/base';
import { type Findings, mustFit } from '../field-rules.ts';

const maxCount = 512;
const maxBytes = 256 * 1024;

/** The size of all keys and values together. */
export function mapBytes(map: Readonly<Record<string, string>>): number {
  return Object.entries(map).reduce((sum, [key, value]) => sum + utf8Length(key + value), 0);
}

/** Checks the parameters that a storage class passes to its driver. */
export function* validateDriverParameters(parameters: Readonly<Record<string, string>> = {}): Findings {
  const path = fieldPath('parameters');
  if (Object.keys(parameters).length > maxCount) {
    yield fieldErrors.tooLong(path, maxCount);
    return;
  }
  if (parameters[''] !== undefined) yield fieldErrors.invalid(path, '', 'field can not be empty.');
  if (mapBytes(parameters) > maxBytes) yield fieldErrors.tooLong(path, maxBytes);
}

/** The value must be the name of a driver: a qualified name in any case. */
export function* mustBeProvisioner(path: FieldPath, name: string): Findings {
  if (name) yield* mustFit(qualifiedNameErrors, path, name.toLowerCase());
  else yield fieldErrors.required(path);
}
