import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { utf8Length } from '@trireme/base';
import { configmaps } from '@trireme/schema/resources';
import type { ConfigMap } from '@trireme/schema/types/core/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { decodedLength, maxContentBytes, validateKeys, validateSeal } from '../keyed-data.ts';

function* validate({ data = {}, binaryData = {} }: ConfigMap): Findings {
  yield* validateKeys(data, 'data');
  yield* validateKeys(binaryData, 'binaryData');
  let sizeBytes = 0;
  // One pass: listing thousands of keys takes milliseconds.
  for (const key of Object.keys(data)) {
    sizeBytes += utf8Length(data[key] ?? '');
    if (!Object.hasOwn(binaryData, key)) continue;
    yield fieldErrors.invalid(fieldPath('data').key(key), key, 'duplicate of key present in binaryData');
  }
  for (const text of Object.values(binaryData)) sizeBytes += decodedLength(text);
  // The error is about the whole object, whose path upstream prints as '[]'.
  if (sizeBytes > maxContentBytes) yield fieldErrors.tooLong('[]', maxContentBytes);
}

export const configMapKind = defineKind({
  ref: configmaps,
  shortNames: ['cm'],
  validate,
  validateUpdate: (map, old) => validateSeal(map, old, ['data', 'binaryData']),
  columns: [
    nameColumn,
    {
      name: 'Data',
      description: 'The number of keys.',
      cell: ({ data, binaryData }) => Object.keys(data ?? {}).length + Object.keys(binaryData ?? {}).length,
    },
    ageColumn,
  ],
});
