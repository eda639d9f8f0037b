import { joinObjectKey, objectKey, splitObjectKey } from '@trireme/api-machinery';
import { claimNamesOf } from '@trireme/rules/pods';
import { isReservedFor, storageClassName } from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes, pods, storageclasses } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { type Controller, nothing, type View, watchOf, watchSelf } from '../controller.ts';
import { reconcileClaim } from './reconcile-claim.ts';
import { reconcileVolume } from './reconcile-volume.ts';

/**
 * Binds claims and volumes to each other, and releases volumes whose claim is gone. A binding is two references: first the
 * volume names the claim, which no other claim can take from then on, and then the claim names the volume. Every step follows
 * from the stored objects, so a new controller completes what an earlier one began.
 *
 * Keys with a namespace are claims, others are volumes.
 */
export function createPersistentVolumeController(): Controller {
  return {
    name: 'persistentvolume',
    reads: [persistentvolumes, persistentvolumeclaims, storageclasses, pods, nodes],
    watches: [
      watchSelf(persistentvolumeclaims),
      watchOf(persistentvolumeclaims, volumesOf),
      watchSelf(persistentvolumes),
      watchOf(persistentvolumes, (volume, view) => claimsFor(volume, view).map(objectKey)),
      watchOf(storageclasses, (_, view) => view.list(persistentvolumeclaims).filter(isUnbound).map(objectKey)),
      // A pod matters to its claims when it appears and when it gets a node.
      watchOf(pods, (pod, _, old) =>
        old && old.spec.nodeName === pod.spec.nodeName
          ? []
          : claimNamesOf(pod).map((name) => joinObjectKey(pod.metadata.namespace, name)),
      ),
    ],
    reconcile(key, view) {
      const { namespace, name } = splitObjectKey(key);
      if (namespace) {
        const claim = view.get(persistentvolumeclaims, name, namespace);
        return claim ? reconcileClaim(claim, view) : nothing;
      }
      const volume = view.get(persistentvolumes, name);
      return volume ? reconcileVolume(volume, view) : nothing;
    },
  };
}

const isUnbound = ({ status }: PersistentVolumeClaim): boolean => (status?.phase ?? 'Pending') === 'Pending';

/** The volumes that name the claim, or that it names. Only a new binding or the end of the claim changes their state. */
function volumesOf(
  claim: PersistentVolumeClaim,
  view: View,
  old: PersistentVolumeClaim | undefined,
): readonly string[] {
  if (old && old.spec.volumeName === claim.spec.volumeName) return [];
  return view
    .list(persistentvolumes)
    .filter((volume) => volume.metadata.name === claim.spec.volumeName || isReservedFor(volume, claim))
    .map(({ metadata }) => metadata.name);
}

/** The claims that name the volume, that it is reserved for, or that could take it. */
function claimsFor(volume: PersistentVolume, view: View): readonly PersistentVolumeClaim[] {
  const { claimRef } = volume.spec;
  const isFree = !claimRef && volume.status?.phase === 'Available';
  const reserved = claimRef && view.get(persistentvolumeclaims, claimRef.name ?? '', claimRef.namespace);
  if (reserved?.spec.volumeName === volume.metadata.name) return [reserved];
  const others = view
    .list(persistentvolumeclaims)
    .filter(
      (claim) =>
        claim.spec.volumeName === volume.metadata.name ||
        (isFree && isUnbound(claim) && (storageClassName(claim) ?? '') === (storageClassName(volume) ?? '')),
    );
  return reserved ? [reserved, ...others] : others;
}
