import { objectKey, splitObjectKey, withAnnotations, withFinalizer } from '@trireme/api-machinery';
import {
  bindingAnnotations,
  isUsableOn,
  localPathProvisioner,
  storageClassName,
  volumesDirectoryAnnotation,
} from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes, storageclasses } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { createAction, eventAction, inOrder, updateAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { localVolume, provisioningFailure, provisioningProblem } from './local-volume.ts';
import { dataFinalizer, isReleased, reclaim } from './reclaim.ts';

const { provisionedBy, selectedNode, storageProvisioner } = bindingAnnotations;

/**
 * The built-in provisioner. It creates a volume for a claim on the node that the claim names, and deletes released volumes.
 * The kubelet creates the directory when a pod first mounts the volume, and removes it on request.
 *
 * Keys with a namespace are claims, others are volumes.
 */
export function createLocalPathProvisioner(): Controller {
  return {
    name: 'local-path-provisioner',
    reads: [persistentvolumeclaims, persistentvolumes, storageclasses, nodes],
    watches: [
      watchSelf(persistentvolumeclaims),
      watchSelf(persistentvolumes),
      // A new node can be ready for volumes later than its first claim. The data of a deleted node is gone.
      watchOf(nodes, (node, view, old) => {
        if (old && directoryOf(old) === directoryOf(node)) return [];
        const waiting = view
          .list(persistentvolumeclaims)
          .filter(
            (claim) => !claim.spec.volumeName && claim.metadata.annotations?.[selectedNode] === node.metadata.name,
          );
        const released = view.list(persistentvolumes).filter((volume) => isReleased(volume));
        return [...waiting.map(objectKey), ...released.map(({ metadata }) => metadata.name)];
      }),
    ],
    reconcile(key, view) {
      const { namespace, name } = splitObjectKey(key);
      if (namespace) {
        const claim = view.get(persistentvolumeclaims, name, namespace);
        return claim ? provision(claim, view) : nothing;
      }
      const volume = view.get(persistentvolumes, name);
      return volume?.metadata.annotations?.[provisionedBy] === localPathProvisioner
        ? reclaim(volume, (finish) => deleteDirectory(volume, view, finish))
        : nothing;
    },
  };
}

const directoryOf = ({ metadata }: { readonly metadata: PersistentVolume['metadata'] }): string | undefined =>
  metadata.annotations?.[volumesDirectoryAnnotation];

function provision(claim: PersistentVolumeClaim, view: View): Plan {
  const { annotations, deletionTimestamp, uid } = claim.metadata;
  if (annotations?.[storageProvisioner] !== localPathProvisioner) return nothing;
  if (claim.spec.volumeName || deletionTimestamp || view.get(persistentvolumes, `pvc-${uid}`)) return nothing;
  const storageClass = view.get(storageclasses, storageClassName(claim) ?? '');
  if (!storageClass) return nothing;
  const refuse = (reason: string, before: readonly Action[] = []): Plan => ({
    actions: [...before, provisioningFailure(claim, reason)],
  });
  const problem = provisioningProblem(claim, storageClass);
  if (problem !== undefined) return refuse(problem);
  const nodeName = annotations[selectedNode];
  if (!nodeName) return refuse('no node is selected. Set volumeBindingMode: WaitForFirstConsumer in the StorageClass');
  const node = view.get(nodes, nodeName);
  if (!node) {
    // Without the annotation the scheduler chooses another node.
    const reset = updateAction(persistentvolumeclaims, withAnnotations(claim, { [selectedNode]: undefined }));
    return refuse(`node "${nodeName}" not found`, [reset]);
  }
  const directory = directoryOf(node);
  if (!directory) return refuse(`node "${nodeName}" has no directory for volumes`);
  const volume = localVolume(claim, storageClass, node, directory);
  const created = storageClass.reclaimPolicy === 'Retain' ? volume : withFinalizer(volume, dataFinalizer);
  const message = `Successfully provisioned volume ${volume.metadata.name}`;
  return {
    actions: inOrder([
      createAction(persistentvolumes, created, { ignoreExists: true }),
      eventAction(claim, 'Normal', 'ProvisioningSucceeded', message),
    ]),
    onFailure: (failures) => failures.flatMap((failure) => refuse(failure.message).actions),
  };
}

function deleteDirectory(volume: PersistentVolume, view: View, finish: readonly Action[]): Plan {
  const node = view.list(nodes).find((each) => isUsableOn(volume, each));
  if (!node) return { actions: finish };
  const { name } = volume.metadata;
  return {
    actions: [
      {
        type: 'create-subresource',
        ref: nodes,
        target: { name: node.metadata.name },
        subresource: `proxy/removeVolume/${name}`,
        body: { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name } },
        onDone: () => finish,
      },
    ],
    onFailure: (failures) =>
      failures.map(({ message }) => eventAction(volume, 'Warning', 'VolumeFailedDelete', message)),
  };
}
