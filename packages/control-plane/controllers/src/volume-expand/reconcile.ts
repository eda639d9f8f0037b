import { compareQuantities, splitObjectKey, timeText, tryParseQuantity } from '@trireme/api-machinery';
import {
  awaitsNodeResize,
  bindingAnnotations,
  isReplicated,
  localPathProvisioner,
  pendingResizeStatus,
  replicaSizeBytes,
  replicaSizes,
  resizedStatus,
  sizeEnforcedCondition,
} from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { eventAction, inOrder, updateAction, updateStatusAction } from '../actions.ts';
import { type Controller, nothing, type Plan, type View, watchSelf } from '../controller.ts';
import { tooLarge } from '../replicated-volume/provision.ts';

/**
 * Gives claims the larger size that their users ask for. For a directory of the built-in provisioner, the new size holds at once,
 * or when its node has raised the limit. A replicated volume grows on its nodes. Others are resized by a program of their driver.
 */
export function createVolumeExpandController(): Controller {
  return {
    name: 'volume-expand',
    reads: [persistentvolumeclaims, persistentvolumes],
    watches: [watchSelf(persistentvolumeclaims)],
    reconcile(key, view, nowMs) {
      const { name, namespace } = splitObjectKey(key);
      const claim = view.get(persistentvolumeclaims, name, namespace);
      return claim ? expand(claim, view, nowMs) : nothing;
    },
  };
}

function expand(claim: PersistentVolumeClaim, view: View, nowMs: number): Plan {
  const wanted = claim.spec.resources?.requests?.storage;
  const volume = view.get(persistentvolumes, claim.spec.volumeName ?? '');
  if (!wanted || !volume || volume.spec.claimRef?.uid !== claim.metadata.uid) return nothing;
  if (claim.status?.phase !== 'Bound' || !isLarger(wanted, claim.status.capacity?.storage)) return nothing;
  if (isReplicated(volume) && replicaSizeBytes({ storage: wanted }) > replicaSizes.maxBytes)
    return { actions: [eventAction(claim, 'Warning', 'VolumeResizeFailed', tooLarge)] };
  if (
    !isReplicated(volume) &&
    volume.metadata.annotations?.[bindingAnnotations.provisionedBy] !== localPathProvisioner
  ) {
    const message = 'waiting for an external controller to expand this PVC';
    return { actions: [eventAction(claim, 'Normal', 'ExternalExpanding', message)] };
  }
  const grown = isLarger(wanted, volume.spec.capacity?.storage)
    ? [updateAction(persistentvolumes, withSize(volume, wanted))]
    : [];
  if (awaitsNodeResize(claim)) return { actions: grown };
  const status =
    isReplicated(volume) || mayHaveLimit(claim)
      ? pendingResizeStatus(claim, timeText(nowMs))
      : resizedStatus(claim, wanted);
  return {
    actions: inOrder([
      ...grown,
      updateStatusAction<PersistentVolumeClaim>(persistentvolumeclaims, { ...claim, status }),
    ]),
  };
}

/** After a failure, the former limit can still hold. */
function mayHaveLimit({ status }: PersistentVolumeClaim): boolean {
  const condition = status?.conditions?.find(({ type }) => type === sizeEnforcedCondition);
  return condition?.status === 'True' || condition?.reason === 'QuotaFailed';
}

function isLarger(wanted: string, present: string | undefined): boolean {
  const [a, b] = [tryParseQuantity(wanted), tryParseQuantity(present ?? '')];
  return a !== undefined && b !== undefined && compareQuantities(a, b) > 0;
}

function withSize(volume: PersistentVolume, storage: string): PersistentVolume {
  return { ...volume, spec: { ...volume.spec, capacity: { ...volume.spec.capacity, storage } } };
}
