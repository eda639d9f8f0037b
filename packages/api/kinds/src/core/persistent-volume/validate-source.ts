import { dnsLabelErrors, dnsSubdomainErrors, type FieldPath, fieldErrors } from '@trireme/api-machinery';
import type { PersistentVolumeSpec, SecretReference } from '@trireme/schema/types/core/v1';
import { type Findings, mustBeSet, mustBeSetAndFit, mustFit, mustNotStepBack } from '../../field-rules.ts';
import { mustBeDriverName, mustFitIscsiInterface, validateIscsi } from '../../pod-template/validate-storage-volume.ts';
import { volumeSourceRules as podRules } from '../../pod-template/validate-volume.ts';

type SourceName = Exclude<
  keyof PersistentVolumeSpec,
  | 'accessModes'
  | 'capacity'
  | 'claimRef'
  | 'mountOptions'
  | 'nodeAffinity'
  | 'persistentVolumeReclaimPolicy'
  | 'storageClassName'
  | 'volumeAttributesClassName'
  | 'volumeMode'
>;
type SourceRule<Source> = (source: Source, path: FieldPath, volumeName: string) => Findings;

function* validateSecretPlace(secret: SecretReference | undefined, path: FieldPath): Findings {
  if (!secret) return;
  yield* mustBeSet(path.child('name'), secret.name);
  yield* mustBeSet(path.child('namespace'), secret.namespace);
}

const csiSecrets = [
  'controllerPublishSecretRef',
  'controllerExpandSecretRef',
  'nodePublishSecretRef',
  'nodeExpandSecretRef',
] as const;

/** In upstream's order: the first source counts, any further one is an error. */
const sourceRules: { readonly [K in SourceName]-?: SourceRule<NonNullable<PersistentVolumeSpec[K]>> } = {
  hostPath: podRules.hostPath,
  gcePersistentDisk: podRules.gcePersistentDisk,
  awsElasticBlockStore: podRules.awsElasticBlockStore,
  *glusterfs(source, path) {
    yield* podRules.glusterfs(source, path);
    const { endpointsNamespace: namespace } = source;
    const field = path.child('endpointsNamespace');
    if (namespace) yield* mustFit(dnsLabelErrors, field, namespace);
    else if (namespace === '') {
      yield fieldErrors.invalid(field, '', 'if the endpointnamespace is set, it must be a valid namespace name');
    }
  },
  flocker: podRules.flocker,
  nfs: podRules.nfs,
  rbd: podRules.rbd,
  quobyte: podRules.quobyte,
  cephfs: podRules.cephfs,
  *iscsi(source, path, volumeName) {
    yield* validateIscsi(source, path, 'must be valid format');
    yield* mustFitIscsiInterface(source, volumeName, path.child('targetportal'), source.targetPortal);
    if (source.secretRef) yield* mustBeSet(path.child('secretRef', 'name'), source.secretRef.name);
  },
  *cinder(source, path) {
    yield* mustBeSet(path.child('volumeID'), source.volumeID);
    yield* validateSecretPlace(source.secretRef, path.child('secretRef'));
  },
  fc: podRules.fc,
  flexVolume: podRules.flexVolume,
  *azureFile(source, path) {
    yield* podRules.azureFile(source, path);
    if (source.secretNamespace === '') yield fieldErrors.required(path.child('secretNamespace'));
  },
  vsphereVolume: podRules.vsphereVolume,
  photonPersistentDisk: podRules.photonPersistentDisk,
  portworxVolume: podRules.portworxVolume,
  azureDisk: podRules.azureDisk,
  scaleIO: podRules.scaleIO,
  *local(source, path) {
    if (source.path) yield* mustNotStepBack(path.child('path'), source.path);
    else yield fieldErrors.required(path.child('path'));
  },
  *storageos({ secretRef, ...source }, path) {
    yield* podRules.storageos(source, path);
    yield* validateSecretPlace(secretRef, path.child('secretRef'));
  },
  *csi(source, path) {
    yield* mustBeDriverName(path.child('driver'), source.driver);
    yield* mustBeSet(path.child('volumeHandle'), source.volumeHandle);
    for (const name of csiSecrets) {
      const secret = source[name];
      if (!secret) continue;
      yield* mustBeSetAndFit(dnsSubdomainErrors, path.child(name, 'name'), secret.name);
      yield* mustBeSetAndFit(dnsLabelErrors, path.child(name, 'namespace'), secret.namespace);
    }
  },
};

export const sourceNames = Object.keys(sourceRules) as readonly SourceName[];

/** Sources whose name in upstream's error paths differs from the field. */
const pathNames: Partial<Record<SourceName, string>> = { gcePersistentDisk: 'persistentDisk' };

/** A volume has exactly one source. */
export function* validateVolumeSource(spec: PersistentVolumeSpec, volumeName: string, path: FieldPath): Findings {
  const [first, ...others] = sourceNames.filter((name) => spec[name] !== undefined);
  if (first === undefined) {
    yield fieldErrors.required(path, 'must specify a volume type');
    return;
  }
  // `rule` and `spec[first]` belong to the same source, which the compiler cannot infer.
  const rule = sourceRules[first] as SourceRule<unknown>;
  yield* rule(spec[first], path.child(pathNames[first] ?? first), volumeName);
  for (const name of others) {
    yield fieldErrors.forbidden(path.child(name), 'may not specify more than 1 volume type');
  }
}
