import { isControlledBy, joinObjectKey, newControllerRef, objectKey, splitObjectKey } from '@trireme/api-machinery';
import { claimNameOf, isPodTerminal } from '@trireme/rules/pods';
import { persistentvolumeclaims, pods } from '@trireme/schema/resources';
import type { PersistentVolumeClaim, Pod, Volume } from '@trireme/schema/types/core/v1';
import { createAction, eventAction } from '../actions.ts';
import { type Action, type Controller, nothing, type View, watchOf } from '../controller.ts';

/** Creates the claims of ephemeral volumes. They belong to their pod, so garbage collection deletes them after it. */
export function createEphemeralVolumeController(): Controller {
  return {
    name: 'ephemeral-volume',
    reads: [pods, persistentvolumeclaims],
    watches: [
      watchOf(pods, (pod) => (pod.spec.volumes?.some(({ ephemeral }) => ephemeral) ? [objectKey(pod)] : [])),
      // A deleted claim is created again while its pod exists.
      watchOf(persistentvolumeclaims, ({ metadata }) =>
        (metadata.ownerReferences ?? []).flatMap(({ kind, name }) =>
          kind === 'Pod' ? [joinObjectKey(metadata.namespace, name)] : [],
        ),
      ),
    ],
    reconcile(key, view) {
      const { namespace, name } = splitObjectKey(key);
      const pod = view.get(pods, name, namespace);
      if (!pod || pod.metadata.deletionTimestamp || isPodTerminal(pod)) return nothing;
      return {
        actions: (pod.spec.volumes ?? []).flatMap((volume) => claimActions(pod, volume, view)),
        onFailure: (failures) =>
          failures.map(({ message }) => eventAction(pod, 'Warning', 'FailedBinding', `ephemeral volume: ${message}`)),
      };
    },
  };
}

function claimActions(pod: Pod, volume: Volume, view: View): readonly Action[] {
  const template = volume.ephemeral?.volumeClaimTemplate;
  const name = claimNameOf(volume, pod.metadata.name);
  if (!template || !name) return [];
  const { namespace, uid } = pod.metadata;
  const claim = view.get(persistentvolumeclaims, name, namespace);
  if (claim) {
    if (isControlledBy(claim, uid)) return [];
    const reason = `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`;
    return [eventAction(pod, 'Warning', 'FailedBinding', `ephemeral volume ${volume.name}: ${reason}`)];
  }
  const { labels, annotations } = template.metadata ?? {};
  const metadata = { name, namespace, labels, annotations, ownerReferences: [newControllerRef(pod, pods)] };
  const created: PersistentVolumeClaim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata,
    spec: template.spec,
  };
  return [createAction(persistentvolumeclaims, created, { ignoreExists: true })];
}
