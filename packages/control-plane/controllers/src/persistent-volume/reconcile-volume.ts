import { withAnnotations } from '@trireme/api-machinery';
import { bindingAnnotations, hasSameMode } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { ObjectReference, PersistentVolume } from '@trireme/schema/types/core/v1';
import { eventAction, unchangedTargetOf, updateAction } from '../actions.ts';
import { type Action, type Gone, nothing, type Plan, type View } from '../controller.ts';
import { phaseActions } from './bind.ts';

const { boundByController, provisionedBy } = bindingAnnotations;

export function reconcileVolume(volume: PersistentVolume, view: View): Plan {
  const { claimRef, persistentVolumeReclaimPolicy } = volume.spec;
  // A reservation without a uid is by a user. The claim completes it.
  if (!claimRef?.uid) return { actions: phaseActions(volume, 'Available') };
  const claim = view.get(persistentvolumeclaims, claimRef.name ?? '', claimRef.namespace);
  if (claim?.metadata.uid !== claimRef.uid) return release(volume, [goneClaim(claimRef)]);
  if (claim.spec.volumeName === volume.metadata.name) return { actions: phaseActions(volume, 'Bound') };
  if (!claim.spec.volumeName) {
    if (hasSameMode(volume, claim)) return nothing;
    const [of, to] = [`PersistentVolume "${volume.metadata.name}"`, `PersistentVolumeClaim "${claim.metadata.name}"`];
    return {
      actions: [
        eventAction(
          volume,
          'Warning',
          'VolumeMismatch',
          `Cannot bind PersistentVolume to requested ${to} due to incompatible volumeMode.`,
        ),
        eventAction(
          claim,
          'Warning',
          'VolumeMismatch',
          `Cannot bind ${of} to requested PersistentVolumeClaim due to incompatible volumeMode.`,
        ),
      ],
    };
  }
  // The claim is bound to another volume.
  const wasProvisioned = volume.metadata.annotations?.[provisionedBy] !== undefined;
  if (wasProvisioned && persistentVolumeReclaimPolicy === 'Delete') return release(volume, []);
  const free = withoutClaim(volume, claimRef);
  return { actions: [updateAction(persistentvolumes, free), ...phaseActions(free, 'Available')] };
}

/** The view can show a volume before its claim. Data can be deleted after a release, so the server must confirm it. */
function goneClaim({ name = '', namespace, uid }: ObjectReference): Gone {
  return { ref: persistentvolumeclaims, name, namespace, uid };
}

/** Removes the binding. The reservation of a user remains for a next claim of the name. */
function withoutClaim(volume: PersistentVolume, { uid: _uid, ...reservation }: ObjectReference): PersistentVolume {
  const { claimRef: _claimRef, ...spec } = volume.spec;
  if (volume.metadata.annotations?.[boundByController] === undefined) {
    return { ...volume, spec: { ...spec, claimRef: reservation } };
  }
  return withAnnotations({ ...volume, spec }, { [boundByController]: undefined });
}

/** Marks the volume as released, and then applies its reclaim policy. */
function release(volume: PersistentVolume, onlyIfGone: readonly Gone[]): Plan {
  const phase = volume.status?.phase;
  if (phase === 'Released') return { actions: reclaim(volume) };
  if (phase === 'Failed') return nothing;
  const target = unchangedTargetOf(volume);
  const patch = { status: { phase: 'Released', message: null } };
  return { actions: [{ type: 'patch', ref: persistentvolumes, target, subresource: 'status', patch, onlyIfGone }] };
}

/** The provisioner of a volume deletes it. There is no program for the data of other volumes. */
function reclaim(volume: PersistentVolume): readonly Action[] {
  const { csi, persistentVolumeReclaimPolicy: policy } = volume.spec;
  if (policy === 'Recycle') return fail(volume, 'VolumeFailedRecycle', 'No recycler plugin found for the volume!');
  if (policy !== 'Delete' || csi || volume.metadata.annotations?.[provisionedBy]) return [];
  const message = `error getting deleter volume plugin for volume "${volume.metadata.name}": no deletable volume plugin matched`;
  return fail(volume, 'VolumeFailedDelete', message);
}

function fail(volume: PersistentVolume, reason: string, message: string): readonly Action[] {
  return [...phaseActions(volume, 'Failed', message), eventAction(volume, 'Warning', reason, message)];
}
