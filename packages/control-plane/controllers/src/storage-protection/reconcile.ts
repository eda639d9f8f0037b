import {
  hasFinalizer,
  isControlledBy,
  joinObjectKey,
  protectionFinalizer,
  splitObjectKey,
  withFinalizer,
  withoutFinalizer,
} from '@trireme/api-machinery';
import { claimNameOf, claimNamesOf } from '@trireme/rules/pods';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { persistentvolumeclaims, persistentvolumes, pods, volumeattributesclasses } from '@trireme/schema/resources';
import type { PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { updateAction } from '../actions.ts';
import { type Controller, nothing, type View, type Watch, watchOf, watchSelf } from '../controller.ts';

/** Keep claims, volumes and volume attributes classes that are being deleted until nothing uses them. */
export function createStorageProtectionControllers(): readonly Controller[] {
  return [
    protectionController('pvc-protection', persistentvolumeclaims, isClaimUsed, [
      watchOf(pods, (pod) => claimNamesOf(pod).map((name) => joinObjectKey(pod.metadata.namespace, name))),
    ]),
    protectionController('pv-protection', persistentvolumes, ({ status }) => status?.phase === 'Bound', []),
    protectionController(
      'vac-protection',
      volumeattributesclasses,
      ({ metadata }, view) => isClassUsed(metadata.name, view),
      [
        watchOf(persistentvolumeclaims, (claim, _, old) => [...classesOf(claim), ...(old ? classesOf(old) : [])]),
        watchOf(persistentvolumes, ({ spec }, _, old) =>
          [spec, old?.spec].flatMap((each) => each?.volumeAttributesClassName || []),
        ),
      ],
    ),
  ];
}

function protectionController<T extends ApiObject>(
  name: string,
  ref: ResourceRef<T>,
  isUsed: (object: T, view: View) => boolean,
  users: readonly Watch[],
): Controller {
  const finalizer = protectionFinalizer(ref) ?? '';
  return {
    name,
    reads: [ref, ...users.map((watch) => watch.ref)],
    watches: [watchSelf(ref), ...users],
    reconcile(key, view) {
      const { namespace, name: objectName } = splitObjectKey(key);
      const object = view.get(ref, objectName, namespace);
      if (!object) return nothing;
      // Admission adds the finalizer to new objects. Older ones get it here.
      if (!object.metadata.deletionTimestamp) {
        const isProtected = hasFinalizer(object, finalizer);
        return isProtected ? nothing : { actions: [updateAction(ref, withFinalizer(object, finalizer))] };
      }
      if (!hasFinalizer(object, finalizer) || isUsed(object, view)) return nothing;
      return { actions: [updateAction(ref, withoutFinalizer(object, finalizer))] };
    },
  };
}

/**
 * True if a scheduled pod uses the claim. A kubelet starts no pod whose claim is being deleted, so other pods do not
 * count.
 */
function isClaimUsed(claim: PersistentVolumeClaim, view: View): boolean {
  return view.list(pods, claim.metadata.namespace).some((pod) => pod.spec.nodeName && usesClaim(pod, claim));
}

function usesClaim(pod: Pod, claim: PersistentVolumeClaim): boolean {
  return (pod.spec.volumes ?? []).some((volume) => {
    if (claimNameOf(volume, pod.metadata.name ?? '') !== claim.metadata.name) return false;
    return !volume.ephemeral || (!isShutDown(pod) && isControlledBy(claim, pod.metadata.uid));
  });
}

/** True if the kubelet has finished with the pod. The pod may wait for the deletion of its own claims. */
function isShutDown({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined && (metadata.deletionGracePeriodSeconds ?? 0) === 0;
}

function classesOf({ spec, status }: PersistentVolumeClaim): readonly string[] {
  const names = [
    spec.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ];
  return names.flatMap((name) => name || []);
}

function isClassUsed(name: string, view: View): boolean {
  return (
    view.list(persistentvolumes).some(({ spec }) => spec.volumeAttributesClassName === name) ||
    view.list(persistentvolumeclaims).some((claim) => classesOf(claim).includes(name))
  );
}
