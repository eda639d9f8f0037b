import {
  dns1035LabelErrors,
  dnsSubdomainErrors,
  fieldErrors,
  fieldPath,
  isConditionTrue,
} from '@trireme/api-machinery';
import { storageversionmigrations } from '@trireme/schema/resources';
import type { StorageVersionMigration } from '@trireme/schema/types/storagemigration/v1';
import { nameColumn } from '../../cells.ts';
import { validateConditions } from '../../condition-rules.ts';
import { defineKind, keepMetadata } from '../../define-kind.ts';
import { type Findings, mustBeSet, mustFitIfSet } from '../../field-rules.ts';

function* validate({ spec: { resource } }: StorageVersionMigration): Findings {
  const path = fieldPath('spec', 'resource');
  yield* mustBeSet(path.child('resource'), resource.resource, 'resource is required to be set');
  yield* mustFitIfSet(dns1035LabelErrors, path.child('resource'), resource.resource);
  yield* mustFitIfSet(dnsSubdomainErrors, path.child('group'), resource.group);
}

function* validateStatusUpdate({ status = {} }: StorageVersionMigration, old: StorageVersionMigration): Findings {
  const [versionPath, path] = [fieldPath('status', 'resourceVersion'), fieldPath('status', 'conditions')];
  const { resourceVersion = '', conditions = [] } = status;
  if (!/^(?:[1-9]\d*)?$/.test(resourceVersion)) {
    yield fieldErrors.invalid(versionPath, resourceVersion, `resource version is not well formed: ${resourceVersion}`);
  }
  yield* validateConditions(conditions, path);
  if (old.status?.resourceVersion && old.status.resourceVersion !== resourceVersion) {
    yield fieldErrors.invalid(versionPath, resourceVersion, 'field is immutable');
  }
  if (isConditionTrue(conditions, 'Succeeded') && isConditionTrue(conditions, 'Failed')) {
    yield fieldErrors.invalid(path, conditions, 'Both success and failed conditions cannot be true at the same time');
  }
  for (const [type, name] of Object.entries({ Succeeded: 'Success', Failed: 'Failed' })) {
    if (!isConditionTrue(old.status?.conditions, type) || isConditionTrue(conditions, type)) continue;
    yield fieldErrors.invalid(path, conditions, `${name} condition cannot be set to false once it is true`);
  }
}

export const storageVersionMigrationKind = defineKind<StorageVersionMigration>({
  ref: storageversionmigrations,
  hasStatus: true,
  unconditionalUpdate: false,
  prepareForStatusUpdate: keepMetadata,
  validate,
  immutable: ['spec'],
  validateStatusUpdate,
  columns: [
    { ...nameColumn, format: undefined },
    {
      name: 'Resource',
      description: 'The resource whose objects are written again.',
      cell: ({ spec: { resource } }) => [resource.resource, resource.group].filter(Boolean).join('.'),
    },
    {
      name: 'Status',
      description: 'How far the migration is.',
      cell: ({ status }) =>
        status?.conditions?.findLast(
          (each) => each.status === 'True' && /^(?:Running|Succeeded|Failed)$/.test(each.type),
        )?.type ?? 'Unknown',
    },
  ],
});
