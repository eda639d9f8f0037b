import { fieldPath } from '@trireme/api-machinery';
import { betaClassAnnotation } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { nodeTermWarnings } from '../../pod-template/warnings/placement-warnings.ts';

export const mountOptionsAnnotation = 'volume.beta.kubernetes.io/mount-options';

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

export function* volumeWarnings({ metadata, spec }: PersistentVolume): Iterable<string> {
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
