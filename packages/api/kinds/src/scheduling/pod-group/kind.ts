import { fieldPath } from '@trireme/api-machinery';
import { podgroups } from '@trireme/schema/resources';
import type { PodGroup } from '@trireme/schema/types/scheduling/v1alpha2';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind, notYetWarning } from '../../define-kind.ts';
import { validateSchedulingPolicy } from './scheduling-policy.ts';

/** With the fields of later versions, which are stored as they are. */
const withoutEffect = [
  'disruptionMode',
  'parentCompositePodGroupName',
  'preemptionPolicy',
  'priorityClassName',
  'resourceClaims',
  'schedulingConstraints',
];

function warnings({ spec }: PodGroup): readonly string[] {
  return withoutEffect
    .filter((field) => field in spec)
    .map((field) => notYetWarning(fieldPath('spec', field), 'read this field of pod groups'));
}

export const podGroupKind = defineKind({
  ref: podgroups,
  hasStatus: true,
  validate: ({ spec }) => validateSchedulingPolicy(spec.schedulingPolicy, fieldPath('spec', 'schedulingPolicy')),
  immutable: ['spec'],
  warnings,
  columns: [nameColumn, ageColumn],
});
