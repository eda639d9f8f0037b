import { dnsLabelErrors, fieldErrors, fieldPath, validateLabels } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import { runtimeclasses } from '@trireme/schema/resources';
import type { RuntimeClass } from '@trireme/schema/types/node/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustBeSetAndFit } from '../../field-rules.ts';
import { over } from '../../fill.ts';
import { validateResources } from '../../pod-template/validate-resources.ts';
import { validateTolerations } from '../../pod-template/validate-scheduling.ts';
import { canonicalAmounts } from '../../quantity-rules.ts';

function* validate({ handler, overhead, scheduling }: RuntimeClass): Findings {
  yield* mustBeSetAndFit(dnsLabelErrors, fieldPath('handler'), handler);
  if (overhead) yield* validateResources({ limits: overhead.podFixed ?? {} }, new Set(), fieldPath('overhead'));
  if (!scheduling) return;
  const path = fieldPath('scheduling');
  yield* validateLabels(scheduling.nodeSelector, path.child('nodeSelector'));
  const { tolerations = [] } = scheduling;
  yield* validateTolerations(tolerations, path.child('tolerations'));
  const keys = tolerations.map(({ key, operator, value, effect }) => [key, operator, value, effect].join(' '));
  for (const i of keys.keys())
    if (isRepeatedAt(keys, i)) yield fieldErrors.duplicate(path.child('tolerations').index(i), tolerations[i]);
}

export const runtimeClassKind = defineKind({
  ref: runtimeclasses,
  plainFinalizers: true,
  createOnUpdate: true,
  unconditionalUpdate: false,
  defaults: (object) => over(object, 'overhead', (overhead) => over(overhead, 'podFixed', canonicalAmounts)),
  validate,
  immutable: ['handler'],
  columns: [
    nameColumn,
    {
      name: 'Handler',
      description: 'The configuration of the container runtime that runs pods of this class.',
      cell: ({ handler }) => handler,
    },
    ageColumn,
  ],
});
