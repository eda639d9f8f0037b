import { equalAsType, fieldErrors, fieldImmutableMessage, fieldPath } from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import { resourceclaimtemplates } from '@trireme/schema/resources';
import type { ResourceClaimTemplate } from '@trireme/schema/types/resource/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { over } from '../../fill.ts';
import { validateClaimMetadata } from '../../pod-template/validate-volume.ts';
import { defaultClaimSpec } from '../resource-claim/defaults.ts';
import { withoutDisabledSpec } from '../resource-claim/disabled-fields.ts';
import { validateClaimSpec } from '../resource-claim/validate-spec.ts';

function* validate({ spec: { metadata, spec } }: ResourceClaimTemplate): Findings {
  const path = fieldPath('spec');
  yield* validateClaimMetadata(metadata, path.child('metadata'));
  yield* validateClaimSpec(spec, path.child('spec'));
}

function* validateUpdate({ spec }: ResourceClaimTemplate, { spec: old }: ResourceClaimTemplate): Findings {
  if (equalAsType(builtinTypes, 'api.resource.v1.ResourceClaimTemplateSpec', spec, old)) return;
  yield fieldErrors.invalid('spec', spec, fieldImmutableMessage);
}

const withoutDisabledFields = (template: ResourceClaimTemplate): ResourceClaimTemplate =>
  over(template, 'spec', (spec) => over(spec, 'spec', withoutDisabledSpec));

export const resourceClaimTemplateKind = defineKind({
  ref: resourceclaimtemplates,
  defaults: (template) => over(template, 'spec', (spec) => over(spec, 'spec', defaultClaimSpec)),
  prepareForCreate: withoutDisabledFields,
  prepareForUpdate: withoutDisabledFields,
  validate,
  validateUpdate,
  columns: [nameColumn, ageColumn],
  returnsDeleted: true,
});
