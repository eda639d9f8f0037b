import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { betaClassAnnotation } from '@trireme/rules/volumes';
import { persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeSpec } from '@trireme/schema/types/core/v1';
import { defineKind } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { nodeTermWarnings } from '../../pod-template/warnings/placement-warnings.ts';
import { volumeColumns } from './columns.ts';
import { defaultPersistentVolume } from './defaults.ts';
import { doubtReturningRecord, validateRecordUpdate } from './replica-record.ts';
import { validateVolumeSpec } from './validate-spec.ts';
import { validateVolumeUpdate } from './validate-update.ts';

const mountOptionsAnnotation = 'volume.beta.kubernetes.io/mount-options';

const oldAnnotations = {
  [betaClassAnnotation]: 'deprecated since v1.8; use "storageClassName" attribute instead',
  [mountOptionsAnnotation]: 'deprecated since v1.31; use "mountOptions" attribute instead',
};

/** Sources that no longer work, with their names in upstream's warnings. */
const oldSources = [
  ['cephfs', 'cephfs', 'deprecated in v1.28, non-functional in v1.31+'],
  ['photonPersistentDisk', 'photonPersistentDisk', 'deprecated in v1.11, non-functional in v1.16+'],
  ['scaleIO', 'scaleIO', 'deprecated in v1.16, non-functional in v1.22+'],
  ['storageos', 'storageOS', 'deprecated in v1.22, non-functional in v1.25+'],
  ['glusterfs', 'glusterfs', 'deprecated in v1.25, non-functional in v1.26+'],
  ['rbd', 'rbd', 'deprecated in v1.28, non-functional in v1.31+'],
] as const;

/** The sources whose volumes can have mount options in an annotation. */
const mountable: readonly (keyof PersistentVolumeSpec)[] = [
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'glusterfs',
  'nfs',
  'rbd',
  'quobyte',
  'iscsi',
  'cinder',
  'cephfs',
  'azureFile',
  'vsphereVolume',
  'azureDisk',
  'photonPersistentDisk',
];

function* validate({ metadata, spec }: PersistentVolume): Findings {
  yield* validateVolumeSpec(spec, metadata.name ?? '', fieldPath('spec'));
  if (metadata.annotations?.[mountOptionsAnnotation] === undefined || mountable.some((name) => spec[name])) return;
  const path = fieldPath('metadata', 'annotations', mountOptionsAnnotation);
  yield fieldErrors.forbidden(path, 'may not specify mount options for this volume type');
}

/** Records when the phase changed, unless the client did. */
function withPhaseTime(volume: PersistentVolume, old: PersistentVolume | undefined, nowIso: string): PersistentVolume {
  const [status = {}, before] = [volume.status, old?.status];
  const known = before?.lastPhaseTransitionTime;
  const given = status.lastPhaseTransitionTime ?? known;
  const lastPhaseTransitionTime = status.phase !== before?.phase && given === known ? nowIso : given;
  return lastPhaseTransitionTime === status.lastPhaseTransitionTime
    ? volume
    : { ...volume, status: { ...status, lastPhaseTransitionTime } };
}

export const persistentVolumeKind = defineKind({
  ref: persistentvolumes,
  shortNames: ['pv'],
  hasStatus: true,
  defaults: defaultPersistentVolume,
  prepareForCreate: (volume): PersistentVolume => ({ ...doubtReturningRecord(volume), status: { phase: 'Pending' } }),
  prepareForUpdate: doubtReturningRecord,
  withTimes: withPhaseTime,
  validate,
  validateUpdate: (volume, old) => [...validateVolumeUpdate(volume, old), ...validateRecordUpdate(volume, old)],
  validateStatusUpdate: validateRecordUpdate,
  warnings: volumeWarnings,
  columns: volumeColumns,
  returnsDeleted: true,
});

function* volumeWarnings({ metadata, spec }: PersistentVolume): Iterable<string> {
  for (const [name, message] of Object.entries(oldAnnotations)) {
    if (metadata.annotations?.[name] === undefined) continue;
    yield `${fieldPath('metadata', 'annotations').key(name)}: ${message}`;
  }
  if (spec.persistentVolumeReclaimPolicy === 'Recycle') {
    yield 'spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.';
  }
  const path = fieldPath('spec', 'nodeAffinity', 'required', 'nodeSelectorTerms');
  for (const [i, term] of (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).entries()) {
    yield* nodeTermWarnings(term, false, path.index(i));
  }
  for (const [name, shown, message] of oldSources) if (spec[name]) yield `spec.${shown}: ${message}`;
}
