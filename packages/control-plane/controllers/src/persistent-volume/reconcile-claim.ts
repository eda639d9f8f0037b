import { newestFirst, withAnnotations } from '@trireme/api-machinery';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import {
  bindingAnnotations,
  findVolume,
  isDefaultStorageClass,
  isReservedFor,
  storageClassName,
  volumeMismatch,
} from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes, pods, storageclasses } from '@trireme/schema/resources';
import type { PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import { eventAction, unchangedTargetOf, updateAction } from '../actions.ts';
import { type Action, type Gone, nothing, type Plan, type View } from '../controller.ts';
import { bindActions } from './bind.ts';

const { bindCompleted, selectedNode, storageProvisioner, betaStorageProvisioner } = bindingAnnotations;

/** Events expire after an hour, so the event of a waiting claim is repeated sooner. */
const repeatEventMs = 30 * 60_000;

export function reconcileClaim(claim: PersistentVolumeClaim, view: View): Plan {
  if (claim.metadata.annotations?.[bindCompleted] !== undefined) return keepBound(claim, view);
  if (claim.metadata.deletionTimestamp) return nothing;
  return claim.spec.volumeName ? bindRequested(claim, claim.spec.volumeName, view) : bindAny(claim, view);
}

/** Completes or repairs the binding of a claim that was bound before. */
function keepBound(claim: PersistentVolumeClaim, view: View): Plan {
  const name = claim.spec.volumeName;
  if (!name)
    return lost(claim, 'ClaimLost', 'Bound claim has lost reference to PersistentVolume. Data on the volume is lost!');
  const volume = view.get(persistentvolumes, name);
  if (!volume) {
    const message = 'Bound claim has lost its PersistentVolume. Data on the volume is lost!';
    return lost(claim, 'ClaimLost', message, [{ ref: persistentvolumes, name }]);
  }
  const { claimRef } = volume.spec;
  if (!claimRef || claimRef.uid === claim.metadata.uid) return { actions: bindActions(volume, claim) };
  return lost(claim, 'ClaimMisbound', 'Two claims are bound to the same volume, this one is bound incorrectly');
}

/** `onlyIfGone`: the view can show a claim before its volume, so the server must confirm that the volume is gone. */
function lost(claim: PersistentVolumeClaim, reason: string, message: string, onlyIfGone: readonly Gone[] = []): Plan {
  if (claim.status?.phase === 'Lost') return nothing;
  const patch = {
    status: { phase: 'Lost', accessModes: null, capacity: null, currentVolumeAttributesClassName: null },
  };
  const target = unchangedTargetOf(claim);
  return {
    actions: [
      { type: 'patch', ref: persistentvolumeclaims, target, subresource: 'status', patch, onlyIfGone },
      eventAction(claim, 'Warning', reason, message),
    ],
  };
}

/** Binds the volume that the claim's user chose. */
function bindRequested(claim: PersistentVolumeClaim, name: string, view: View): Plan {
  const volume = view.get(persistentvolumes, name);
  if (!volume) return nothing;
  if (isReservedFor(volume, claim)) return { actions: bindActions(volume, claim) };
  if (volume.spec.claimRef) {
    return wait(claim, 'Warning', 'FailedBinding', `volume "${name}" already bound to a different claim.`);
  }
  const mismatch = volumeMismatch(volume, claim);
  if (mismatch === undefined) return { actions: bindActions(volume, claim) };
  return wait(claim, 'Warning', 'VolumeMismatch', `Cannot bind to requested volume "${name}": ${mismatch}`);
}

/** Binds a volume that fits, or has one provisioned. */
function bindAny(claim: PersistentVolumeClaim, view: View): Plan {
  const className = storageClassName(claim);
  const storageClass = className ? view.get(storageclasses, className) : undefined;
  const waits = storageClass?.volumeBindingMode === 'WaitForFirstConsumer';
  // With this mode the scheduler reserves a volume, because it must fit the node of the pod as well.
  const volume = findVolume(claim, view.list(persistentvolumes), { onlyReserved: waits });
  if (volume) return { actions: bindActions(volume, claim) };
  if (className === undefined) {
    const [first] = view.list(storageclasses).filter(isDefaultStorageClass).sort(newestFirst);
    if (first) return { actions: [updateAction(persistentvolumeclaims, withClass(claim, first))] };
  }
  if (!className) {
    const message = 'no persistent volumes available for this claim and no storage class is set';
    return wait(claim, 'Normal', 'FailedBinding', message);
  }
  if (!storageClass) {
    return wait(claim, 'Warning', 'ProvisioningFailed', `storageclass.storage.k8s.io "${className}" not found`);
  }
  if (waits && !claim.metadata.annotations?.[selectedNode]) return awaitConsumer(claim, view);
  return provision(claim, storageClass);
}

function withClass(claim: PersistentVolumeClaim, { metadata }: StorageClass): PersistentVolumeClaim {
  return { ...claim, spec: { ...claim.spec, storageClassName: metadata.name } };
}

/** Asks the provisioner of the class for a volume. It reads the annotations of claims. */
function provision(claim: PersistentVolumeClaim, { provisioner }: StorageClass): Plan {
  if (provisioner.startsWith('kubernetes.io/')) {
    return wait(claim, 'Warning', 'ProvisioningFailed', `no volume plugin matched name: ${provisioner}`);
  }
  const asked = withAnnotations(claim, { [storageProvisioner]: provisioner, [betaStorageProvisioner]: provisioner });
  const message = `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;
  const before = asked === claim ? [] : [updateAction(persistentvolumeclaims, asked)];
  return wait(claim, 'Normal', 'ExternalProvisioning', message, before);
}

/** Waits for the scheduler to choose a node. A pod that a user put on a node does not pass the scheduler. */
function awaitConsumer(claim: PersistentVolumeClaim, view: View): Plan {
  const users = view.list(pods, claim.metadata.namespace).filter((pod) => !isPodTerminal(pod) && uses(pod, claim));
  const nodeName = users.find(({ spec }) => spec.nodeName && view.get(nodes, spec.nodeName))?.spec.nodeName;
  if (nodeName) {
    return { actions: [updateAction(persistentvolumeclaims, withAnnotations(claim, { [selectedNode]: nodeName }))] };
  }
  const names = users.map(({ metadata }) => metadata.name);
  if (names.length === 0) {
    return wait(claim, 'Normal', 'WaitForFirstConsumer', 'waiting for first consumer to be created before binding');
  }
  const subject = names.length === 1 ? 'pod' : 'pods';
  return wait(claim, 'Normal', 'WaitForPodScheduled', `waiting for ${subject} ${names.join(',')} to be scheduled`);
}

function uses(pod: Pod, { metadata }: PersistentVolumeClaim): boolean {
  return claimNamesOf(pod).includes(metadata.name);
}

function wait(
  claim: PersistentVolumeClaim,
  eventType: 'Normal' | 'Warning',
  reason: string,
  message: string,
  before: readonly Action[] = [],
): Plan {
  return { actions: [...before, eventAction(claim, eventType, reason, message)], requeueAfterMs: repeatEventMs };
}
