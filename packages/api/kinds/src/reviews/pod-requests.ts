import {
  dnsSubdomainErrors,
  type FieldError,
  fieldErrors,
  fieldPath,
  nonNegativeMessage,
  validateAnnotations,
  validateLabels,
} from '@trireme/api-machinery';
import type { Scale } from '@trireme/schema/types/autoscaling/v1';
import type { Binding } from '@trireme/schema/types/core/v1';
import { mustBeSetAndFit } from '../field-rules.ts';

/** Checks a Binding. Its target must be a node. */
export function validateBindingRequest({ metadata, target }: Binding): readonly FieldError[] {
  const path = fieldPath('target');
  const kind = target?.kind ?? '';
  return [
    ...(kind === '' || kind === 'Node'
      ? []
      : [fieldErrors.notSupported(path.child('kind'), kind, ['Node', '<empty>'])]),
    ...mustBeSetAndFit(dnsSubdomainErrors, path.child('name'), target?.name),
    // The pod gets them.
    ...validateAnnotations(metadata?.annotations, fieldPath('metadata', 'annotations')),
    ...validateLabels(metadata?.labels, fieldPath('metadata', 'labels')),
  ];
}

export function validateScale({ spec }: Scale): readonly FieldError[] {
  const replicas = spec?.replicas ?? 0;
  return replicas < 0 ? [fieldErrors.invalid('spec.replicas', replicas, nonNegativeMessage)] : [];
}
