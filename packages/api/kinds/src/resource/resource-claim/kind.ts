import { equalAsType, fieldErrors, fieldImmutableMessage, fieldPath } from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import { resourceclaims } from '@trireme/schema/resources';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import { ageColumn, nameColumn } from '../../cells.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { chain, each, over } from '../../fill.ts';
import { defaultClaimSpec, defaultTolerations } from './defaults.ts';
import { withoutDisabledSpec, withoutDisabledStatus } from './disabled-fields.ts';
import { validateClaimSpec } from './validate-spec.ts';
import { deviceKey, validateClaimStatus } from './validate-status.ts';

function stateOf({ metadata, status }: ResourceClaim): string {
  const isDeleted = metadata.deletionTimestamp !== undefined;
  const state = status?.allocation ? 'allocated' : isDeleted ? '' : 'pending';
  const isReserved = state === 'allocated' && (status?.reservedFor?.length ?? 0) > 0;
  return [isDeleted && 'deleted', state, isReserved && 'reserved'].filter(Boolean).join(',');
}

/** Drops the status of devices that the update takes from the claim. */
function prepareForStatusUpdate(claim: ResourceClaim, old: ResourceClaim): ResourceClaim {
  const keysOf = ({ status }: ResourceClaim): readonly string[] =>
    status?.allocation?.devices?.results?.map(deviceKey) ?? [];
  const kept = new Set(keysOf(claim));
  const taken = new Set(keysOf(old).filter((key) => !kept.has(key)));
  return over(keepMetadata(withoutDisabledStatus(claim), old), 'status', (status) => {
    const devices = status.devices?.filter((device) => !taken.has(deviceKey(device))) ?? [];
    return { ...status, devices: devices.length > 0 ? devices : undefined };
  });
}

function* validateUpdate({ spec }: ResourceClaim, { spec: old }: ResourceClaim): Findings {
  if (equalAsType(builtinTypes, 'api.resource.v1.ResourceClaimSpec', spec, old)) return;
  yield fieldErrors.invalid('spec', spec, fieldImmutableMessage);
}

export const resourceClaimKind = defineKind({
  ref: resourceclaims,
  hasStatus: true,
  defaults: chain<ResourceClaim>(
    (claim) => over(claim, 'spec', defaultClaimSpec),
    (claim) =>
      over(claim, 'status', (status) =>
        over(status, 'allocation', (allocation) =>
          over(allocation, 'devices', (devices) => over(devices, 'results', each(defaultTolerations))),
        ),
      ),
  ),
  prepareForCreate: (claim) => over(claim, 'spec', withoutDisabledSpec),
  prepareForUpdate: (claim) => over(claim, 'spec', withoutDisabledSpec),
  prepareForStatusUpdate,
  // The spec cannot change, so updates do not check it again.
  validateCreate: ({ spec }) => validateClaimSpec(spec, fieldPath('spec')),
  validateUpdate,
  validateStatusUpdate: validateClaimStatus,
  columns: [
    nameColumn,
    {
      name: 'State',
      description: 'Whether devices are allocated to the claim and reserved for pods.',
      cell: stateOf,
    },
    ageColumn,
  ],
  returnsDeleted: true,
});
