import { claimNameOf } from '@trireme/rules/pods';
import { bindingAnnotations, storageClassName } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes, storageclasses } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim, Pod, Volume } from '@trireme/schema/types/core/v1';
import type { ObjectReader } from '../../framework/reserved-objects.ts';

/** The claims of a pod that is being scheduled. */
export interface PodClaims {
  readonly bound: readonly PersistentVolumeClaim[];
  /** Claims that are bound only once their pod has a node. */
  readonly waiting: readonly PersistentVolumeClaim[];
}

/** The claims of the pod, or the reason why it cannot be scheduled with them on any node, in upstream's words. */
export function claimsOf(pod: Pod, objects: ObjectReader): PodClaims | string {
  const bound: PersistentVolumeClaim[] = [];
  const waiting: PersistentVolumeClaim[] = [];
  let hasImmediate = false;
  for (const volume of pod.spec.volumes ?? []) {
    const name = claimNameOf(volume, pod.metadata.name);
    if (name === undefined) continue;
    const claim = objects.get(persistentvolumeclaims, name, pod.metadata.namespace);
    const problem = problemOf(pod, volume, name, claim);
    if (problem) return problem;
    if (!claim || bound.includes(claim) || waiting.includes(claim)) continue;
    if (isBound(claim)) bound.push(claim);
    else if (waitsForConsumer(claim, objects)) waiting.push(claim);
    else hasImmediate = true;
  }
  return hasImmediate ? 'pod has unbound immediate PersistentVolumeClaims' : { bound, waiting };
}

function problemOf(
  pod: Pod,
  volume: Volume,
  name: string,
  claim: PersistentVolumeClaim | undefined,
): string | undefined {
  if (!claim) {
    return volume.ephemeral
      ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
      : `persistentvolumeclaim "${name}" not found`;
  }
  const { metadata, spec, status } = claim;
  if (status?.phase === 'Lost') {
    return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${spec.volumeName}"`;
  }
  if (metadata.deletionTimestamp) return `persistentvolumeclaim "${name}" is being deleted`;
  const isOwned = metadata.ownerReferences?.some(({ uid, controller }) => controller && uid === pod.metadata.uid);
  if (volume.ephemeral && !isOwned) {
    const { namespace } = metadata;
    return `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`;
  }
  return undefined;
}

export function isBound({ metadata, spec }: PersistentVolumeClaim): boolean {
  return Boolean(spec.volumeName) && metadata.annotations?.[bindingAnnotations.bindCompleted] !== undefined;
}

function waitsForConsumer(claim: PersistentVolumeClaim, objects: ObjectReader): boolean {
  const storageClass = objects.get(storageclasses, storageClassName(claim) ?? '');
  return storageClass?.volumeBindingMode === 'WaitForFirstConsumer' && !claim.spec.volumeName;
}

export function volumeOf({ spec }: PersistentVolumeClaim, objects: ObjectReader): PersistentVolume | undefined {
  return objects.get(persistentvolumes, spec.volumeName ?? '');
}
