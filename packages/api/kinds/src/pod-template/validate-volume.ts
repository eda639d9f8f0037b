import {
  dnsLabelErrors,
  type FieldPath,
  fieldErrors,
  validateAnnotations,
  validateLabels,
} from '@trireme/api-machinery';
import type {
  EmptyDirVolumeSource,
  HostPathVolumeSource,
  NFSVolumeSource,
  PersistentVolumeClaimVolumeSource,
  SecretVolumeSource,
  Volume,
} from '@trireme/schema/types/core/v1';
import type { ObjectMeta } from '@trireme/schema/types/meta/v1';
import { validateClaimSpec } from '../core/persistent-volume-claim/validate-spec.ts';
import {
  type Findings,
  mustBeOneOf,
  mustBeOneOfIfSet,
  mustBeSet,
  mustBeSetAndFit,
  mustDescend,
  mustNotStepBack,
} from '../field-rules.ts';
import { isNegativeQuantity } from '../quantity-rules.ts';
import { validateProjected } from './validate-projected-volume.ts';
import {
  mustFitIscsiInterface,
  validateAzureDisk,
  validateCsi,
  validateFibreChannel,
  validateFlex,
  validateFlocker,
  validateIscsi,
  validatePartition,
  validateQuobyte,
  validateStorageOs,
} from './validate-storage-volume.ts';
import { validateDownwardFile, validateItems, validateMode } from './validate-volume-files.ts';

const hostPathTypes = [
  '',
  'BlockDevice',
  'CharDevice',
  'Directory',
  'DirectoryOrCreate',
  'File',
  'FileOrCreate',
  'Socket',
];

function* validateEmptyDir(source: EmptyDirVolumeSource, path: FieldPath): Findings {
  if (source.sizeLimit !== undefined && isNegativeQuantity(source.sizeLimit)) {
    yield fieldErrors.forbidden(path.child('sizeLimit'), 'SizeLimit field must be a valid resource quantity');
  }
}

function* validateHostPath(source: HostPathVolumeSource, path: FieldPath): Findings {
  if (!source.path) {
    yield fieldErrors.required(path.child('path'));
    return;
  }
  yield* mustNotStepBack(path.child('path'), source.path);
  yield* mustBeOneOfIfSet(path.child('type'), source.type, hostPathTypes);
}

function* validateSecret(source: SecretVolumeSource, path: FieldPath): Findings {
  yield* mustBeSet(path.child('secretName'), source.secretName);
  yield* validateMode(source.defaultMode, path.child('defaultMode'));
  yield* validateItems(source.items, path.child('items'));
}

function* validateNfs(source: NFSVolumeSource, path: FieldPath): Findings {
  yield* mustBeSet(path.child('server'), source.server);
  yield* mustBeSet(path.child('path'), source.path);
  if (!source.path.startsWith('/')) {
    yield fieldErrors.invalid(path.child('path'), source.path, 'must be an absolute path');
  }
}

function* validateClaim(source: PersistentVolumeClaimVolumeSource, path: FieldPath): Findings {
  yield* mustBeSet(path.child('claimName'), source.claimName);
}

type SourceName = Exclude<keyof Volume, 'name'>;
type SourceRules = {
  readonly [K in SourceName]-?: (source: NonNullable<Volume[K]>, path: FieldPath) => Findings;
};

/** A rule for volume sources that only have required fields. */
function allSet<Name extends string>(...names: readonly Name[]) {
  return function* (source: { readonly [N in Name]?: unknown }, path: FieldPath): Findings {
    for (const name of names) {
      const value = source[name];
      yield* mustBeSet(path.child(name), Array.isArray(value) && value.length === 0 ? undefined : value);
    }
  };
}

/** The rules for each type of volume. PersistentVolumes share most of them. */
export const volumeSourceRules: SourceRules = {
  emptyDir: validateEmptyDir,
  hostPath: validateHostPath,
  secret: validateSecret,
  nfs: validateNfs,
  persistentVolumeClaim: validateClaim,
  projected: validateProjected,
  *configMap(source, path) {
    yield* mustBeSet(path.child('name'), source.name);
    yield* validateMode(source.defaultMode, path.child('defaultMode'));
    yield* validateItems(source.items, path.child('items'));
  },
  *downwardAPI(source, path) {
    yield* validateMode(source.defaultMode, path.child('defaultMode'));
    // As upstream, errors name the source, not the file.
    for (const file of source.items ?? []) yield* validateDownwardFile(file, path);
  },
  *gitRepo(source, path) {
    yield* mustBeSet(path.child('repository'), source.repository);
    if (source.directory) yield* mustDescend(path.child('directory'), source.directory);
  },
  *ephemeral({ volumeClaimTemplate }, path) {
    const claimPath = path.child('volumeClaimTemplate');
    if (!volumeClaimTemplate) {
      yield fieldErrors.required(claimPath);
      return;
    }
    yield* validateClaimMetadata(volumeClaimTemplate.metadata, claimPath.child('metadata'));
    yield* validateClaimSpec(volumeClaimTemplate.spec, claimPath.child('spec'));
  },
  *image(source, path) {
    yield* mustBeSet(path.child('reference'), source.reference);
    yield* mustBeOneOf(path.child('pullPolicy'), source.pullPolicy, ['Always', 'IfNotPresent', 'Never']);
  },
  csi: validateCsi,
  iscsi: validateIscsi,
  fc: validateFibreChannel,
  azureDisk: validateAzureDisk,
  quobyte: validateQuobyte,
  flocker: validateFlocker,
  flexVolume: validateFlex,
  storageos: validateStorageOs,
  *gcePersistentDisk(source, path) {
    yield* mustBeSet(path.child('pdName'), source.pdName);
    yield* validatePartition(source.partition, path.child('partition'));
  },
  *awsElasticBlockStore(source, path) {
    yield* mustBeSet(path.child('volumeID'), source.volumeID);
    yield* validatePartition(source.partition, path.child('partition'));
  },
  *cinder(source, path) {
    yield* mustBeSet(path.child('volumeID'), source.volumeID);
    if (source.secretRef) yield* mustBeSet(path.child('secretRef', 'name'), source.secretRef.name);
  },
  glusterfs: allSet('endpoints', 'path'),
  rbd: allSet('monitors', 'image'),
  cephfs: allSet('monitors'),
  azureFile: allSet('secretName', 'shareName'),
  vsphereVolume: allSet('volumePath'),
  photonPersistentDisk: allSet('pdID'),
  portworxVolume: allSet('volumeID'),
  scaleIO: allSet('gateway', 'system', 'volumeName'),
};

function* validateSource(volume: Volume, path: FieldPath): Findings {
  const names = (Object.keys(volume) as (keyof Volume)[]).filter(
    (key): key is SourceName => key !== 'name' && volume[key] !== undefined,
  );
  for (const [i, name] of names.entries()) {
    if (i > 0) {
      yield fieldErrors.forbidden(path.child(name), 'may not specify more than 1 volume type');
      continue;
    }
    // `rule` and `volume[name]` belong to the same source, which the compiler cannot infer.
    const rule = volumeSourceRules[name] as (source: unknown, path: FieldPath) => Findings;
    yield* rule(volume[name], path.child(pathNames[name] ?? name));
  }
  if (names.length === 0) yield fieldErrors.required(path, 'must specify a volume type');
  if (volume.iscsi) yield* mustFitIscsiInterface(volume.iscsi, volume.name, path.child('name'), volume.name);
}

/** Sources whose name in upstream's error paths differs from the field. */
const pathNames: Partial<Record<SourceName, string>> = { gcePersistentDisk: 'persistentDisk' };

/** Checks the volumes. Adds the valid ones to `usable`: mounts may name only these. */
export function* validateVolumes(volumes: readonly Volume[], path: FieldPath, usable: Map<string, Volume>): Findings {
  const names = new Set<string>();
  for (const [i, volume] of volumes.entries()) {
    const findings = [
      ...validateSource(volume, path.index(i)),
      ...mustBeSetAndFit(dnsLabelErrors, path.index(i).child('name'), volume.name),
      ...(names.has(volume.name) ? [fieldErrors.duplicate(path.index(i).child('name'), volume.name)] : []),
    ];
    names.add(volume.name);
    if (findings.length === 0) usable.set(volume.name, volume);
    yield* findings;
  }
}

/** The template of a claim may only have labels and annotations: the pod gives the name. */
export function* validateClaimMetadata(metadata: Partial<ObjectMeta> = {}, path: FieldPath): Findings {
  yield* validateAnnotations(metadata.annotations, path.child('annotations'));
  yield* validateLabels(metadata.labels, path.child('labels'));
  for (const [name, value] of Object.entries(metadata)) {
    const isSet = name === 'deletionGracePeriodSeconds' ? value !== undefined : value;
    if (isSet && name !== 'annotations' && name !== 'labels')
      yield fieldErrors.forbidden(path.child(name), 'cannot be set');
  }
}
