import { type FieldError, fieldErrors, fieldPath, nonNegativeMessage } from '@trireme/api-machinery';
import { leases } from '@trireme/schema/resources';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind } from '../../define-kind.ts';

function validate({ spec }: Lease): readonly FieldError[] {
  const findings: FieldError[] = [];
  const path = fieldPath('spec');
  const { leaseDurationSeconds: seconds, leaseTransitions: transitions } = spec ?? {};
  if (seconds !== undefined && seconds <= 0) {
    findings.push(fieldErrors.invalid(path.child('leaseDurationSeconds'), seconds, 'must be greater than 0'));
  }
  if (transitions !== undefined && transitions < 0) {
    findings.push(fieldErrors.invalid(path.child('leaseTransitions'), transitions, nonNegativeMessage));
  }

  return findings;
}

export const leaseKind = defineKind({
  ref: leases,
  plainFinalizers: true,
  createOnUpdate: true,
  unconditionalUpdate: false,
  validate,
  columns: [
    nameColumn,
    { name: 'Holder', description: 'The holder of the lease.', cell: ({ spec }) => spec?.holderIdentity ?? '' },
    ageColumn,
  ],
});
