import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  semanticEqual,
  validateLabelSelector,
} from '@trireme/api-machinery';
import type { PersistentVolumeClaimSpec, TypedObjectReference } from '@trireme/schema/types/core/v1';
import { type Findings, mustBeOneOfIfSet, mustBeSet, mustFitIfSet } from '../../field-rules.ts';
import { mustBePositiveAmount } from '../../quantity-rules.ts';
import { validateAccessModes, volumeModes } from '../persistent-volume/access-modes.ts';

/** Checks the spec of a claim, also in the templates of StatefulSets and pods. */
export function* validateClaimSpec(spec: PersistentVolumeClaimSpec, path: FieldPath): Findings {
  if (!spec.accessModes?.length) {
    yield fieldErrors.required(path.child('accessModes'), 'at least 1 access mode is required');
  }
  if (spec.selector) yield* validateLabelSelector(spec.selector, path.child('selector'));
  yield* validateAccessModes(spec.accessModes, path.child('accessModes'));
  const size = spec.resources?.requests?.storage;
  if (size === undefined) yield fieldErrors.required(path.child('resources').key('storage'));
  else yield* mustBePositiveAmount(path.child('resources').key('storage'), size);
  yield* mustFitIfSet(dnsSubdomainErrors, path.child('storageClassName'), spec.storageClassName);
  yield* mustBeOneOfIfSet(path.child('volumeMode'), spec.volumeMode, volumeModes);
  yield* validateDataSources(spec, path);
  yield* mustFitIfSet(dnsSubdomainErrors, path.child('volumeAttributesClassName'), spec.volumeAttributesClassName);
}

function* validateDataSources({ dataSource, dataSourceRef }: PersistentVolumeClaimSpec, path: FieldPath): Findings {
  if (dataSource) yield* validateSource(dataSource, path.child('dataSource'));
  if (dataSourceRef) {
    yield* validateSource(dataSourceRef, path.child('dataSourceRef'));
    yield* mustFitIfSet(dnsLabelErrors, path.child('dataSourceRef', 'namespace'), dataSourceRef.namespace);
  }
  if (!dataSource || !dataSourceRef) return;
  // As upstream, the invalid value is the path of the field.
  const field = String(path.child('dataSource'));
  if (dataSourceRef.namespace) {
    yield fieldErrors.invalid(path, field, 'may not be specified when dataSourceRef.namespace is specified');
  } else if (!semanticEqual(dataSource, { ...dataSourceRef, namespace: undefined })) {
    yield fieldErrors.invalid(path, field, 'must match dataSourceRef');
  }
}

function* validateSource({ name, kind, apiGroup }: TypedObjectReference, path: FieldPath): Findings {
  yield* mustBeSet(path.child('name'), name);
  yield* mustBeSet(path.child('kind'), kind);
  if (!apiGroup && kind !== 'PersistentVolumeClaim') {
    const message = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
    yield fieldErrors.invalid(path, kind, message);
  }
  yield* mustFitIfSet(dnsSubdomainErrors, path.child('apiGroup'), apiGroup);
}
