import { type FieldPath, fieldErrors, fieldPath, qualifiedNameErrors } from '@trireme/api-machinery';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import type {
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
  TypedLocalObjectReference,
} from '@trireme/schema/types/core/v1';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustBeOneOfIfSet, mustFit } from '../../field-rules.ts';
import { over, without } from '../../fill.ts';
import { isNativeResource } from '../../pod-template/resource-names.ts';
import { mustBeResourceAmount } from '../../quantity-rules.ts';
import { claimColumns } from './columns.ts';
import { defaultClaim } from './defaults.ts';
import { validateClaimSpec } from './validate-spec.ts';
import { validateClaimUpdate } from './validate-update.ts';
import { claimWarnings } from './warnings.ts';

const resizeStates = [
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
  'NodeResizePending',
];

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

function* validateClaimStatus({ status = {} }: PersistentVolumeClaim): Findings {
  const path = fieldPath('status');
  for (const [name, amount] of Object.entries(status.capacity ?? {})) {
    yield* mustBeResourceAmount(path.child('capacity').key(name), amount);
  }
  for (const [name, state] of Object.entries(status.allocatedResourceStatuses ?? {})) {
    const field = path.child('allocatedResourceStatuses');
    yield* validateResourceName(name, field);
    // As upstream, the unsupported value is the name of the resource.
    if (!resizeStates.includes(state)) yield fieldErrors.notSupported(field, name, resizeStates);
  }
  for (const [name, amount] of Object.entries(status.allocatedResources ?? {})) {
    const field = path.child('allocatedResources');
    const findings = [...validateResourceName(name, field)];
    yield* findings;
    if (findings.length === 0) yield* mustBeResourceAmount(field.key(name), amount);
  }
}

/** Storage is the only resource of Kubernetes that a claim has. Drivers can have others. */
function* validateResourceName(name: string, path: FieldPath): Findings {
  const findings = [...mustFit(qualifiedNameErrors, path, name)];
  yield* findings;
  if (findings.length === 0 && isNativeResource(name)) yield* mustBeOneOfIfSet(path, name, ['storage']);
}
