import { fieldPath } from '@trireme/api-machinery';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import type {
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
  TypedLocalObjectReference,
} from '@trireme/schema/types/core/v1';
import { defineKind } from '../../define-kind.ts';
import { over, without } from '../../fill.ts';
import { claimColumns } from './columns.ts';
import { defaultClaim } from './defaults.ts';
import { validateClaimSpec } from './validate-spec.ts';
import { validateClaimStatus } from './validate-status.ts';
import { validateClaimUpdate } from './validate-update.ts';
import { claimWarnings } from './warnings.ts';

export const persistentVolumeClaimKind = defineKind({
  ref: persistentvolumeclaims,
  shortNames: ['pvc'],
  hasStatus: true,
  defaults: defaultClaim,
  prepareForCreate: (claim): PersistentVolumeClaim => ({
    ...over(claim, 'spec', (spec) => alignDataSources(spec)),
    status: { phase: 'Pending' },
  }),
  prepareForUpdate: (claim, old) => over(claim, 'spec', (spec) => alignDataSources(spec, old.spec)),
  validate: ({ spec }) => validateClaimSpec(spec, fieldPath('spec')),
  validateUpdate: validateClaimUpdate,
  validateStatusUpdate: validateClaimStatus,
  warnings: claimWarnings,
  columns: claimColumns,
  returnsDeleted: true,
});

/**
 * Makes `dataSource` and its newer form `dataSourceRef` agree. Sources in other namespaces are dropped, because their
 * feature gate is off. For older clients, a `dataSource` that is neither a claim nor a snapshot is dropped too. Fields
 * that the stored claim uses are kept.
 */
function alignDataSources(
  spec: PersistentVolumeClaimSpec,
  old: PersistentVolumeClaimSpec = {},
): PersistentVolumeClaimSpec {
  const isForeign = !!spec.dataSourceRef?.namespace && !old.dataSourceRef;
  const local = isForeign ? without(spec, 'dataSourceRef') : spec;
  const isUsed = !!old.dataSource || !!old.dataSourceRef || !!local.dataSourceRef;
  const kept = isUsed || isClaimOrSnapshot(local.dataSource) ? local : without(local, 'dataSource');
  const { dataSource, dataSourceRef } = kept;
  if (dataSource && !dataSourceRef) return { ...kept, dataSourceRef: dataSource };
  if (!dataSourceRef || dataSource || dataSourceRef.namespace) return kept;
  return { ...kept, dataSource: without(dataSourceRef, 'namespace') };
}

function isClaimOrSnapshot({ apiGroup, kind }: Partial<TypedLocalObjectReference> = {}): boolean {
  if (kind === 'PersistentVolumeClaim') return !apiGroup;
  return kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io';
}
