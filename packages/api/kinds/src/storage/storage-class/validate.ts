import { canonicalJson, type FieldPath, fieldErrors, fieldPath, qualifiedNameErrors } from '@trireme/api-machinery';
import { isRepeatedAt, setOwn } from '@trireme/base';
import type { TopologySelectorLabelRequirement, TopologySelectorTerm } from '@trireme/schema/types/core/v1';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import { type Findings, mustBeOneOfIfSet, mustFit } from '../../field-rules.ts';
import { mustBeProvisioner, validateDriverParameters } from '../validate-driver-parameters.ts';

export function* validateStorageClass(object: StorageClass): Findings {
  yield* mustBeProvisioner(fieldPath('provisioner'), object.provisioner);
  yield* validateDriverParameters(object.parameters);
  if (object.reclaimPolicy) {
    yield* mustBeOneOfIfSet(fieldPath('reclaimPolicy'), object.reclaimPolicy, ['Delete', 'Retain']);
  }
  const modes = ['Immediate', 'WaitForFirstConsumer'];
  yield* mustBeOneOfIfSet(fieldPath('volumeBindingMode'), object.volumeBindingMode, modes);
  yield* validateTopologies(object.allowedTopologies ?? [], fieldPath('allowedTopologies'));
}

function* validateTopologies(terms: readonly TopologySelectorTerm[], path: FieldPath): Findings {
  // As upstream, a term without expressions counts as a duplicate.
  const seen = new Set([canonicalJson({})]);
  for (const [i, { matchLabelExpressions = [] }] of terms.entries()) {
    const field = path.index(i).child('matchLabelExpressions');
    const values: Record<string, readonly string[]> = {};
    for (const [j, requirement] of matchLabelExpressions.entries()) {
      yield* validateRequirement(requirement, field.index(j));
      if (Object.hasOwn(values, requirement.key)) {
        yield fieldErrors.duplicate(field.index(j).child('key'), requirement.key);
      }
      setOwn(values, requirement.key, [...new Set(requirement.values)].sort());
    }
    const key = canonicalJson(values);
    if (seen.has(key)) yield fieldErrors.duplicate(field, '');
    seen.add(key);
  }
}

function* validateRequirement({ key, values = [] }: TopologySelectorLabelRequirement, path: FieldPath): Findings {
  if (values.length === 0) yield fieldErrors.required(path.child('values'));
  for (const [i, value] of values.entries()) {
    if (isRepeatedAt(values, i)) yield fieldErrors.duplicate(path.child('values').index(i), value);
  }
  yield* mustFit(qualifiedNameErrors, path.child('key'), key);
}
