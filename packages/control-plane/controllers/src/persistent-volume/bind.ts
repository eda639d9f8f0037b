import { semanticEqual, withAnnotations } from '@trireme/api-machinery';
import { bindingAnnotations, reserveVolume } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { inOrder, updateAction, updateStatusAction } from '../actions.ts';
import type { Action } from '../controller.ts';

/**
 * The missing writes of a binding: the volume and its phase, then the claim and its phase. None if it is complete. The first
 * write fails if another claim has taken the volume since.
 */
export function bindActions(volume: PersistentVolume, claim: PersistentVolumeClaim): readonly Action[] {
  const reserved = reserveVolume(volume, claim);
  const bound = bindClaim(claim, volume.metadata.name);
  const status = boundStatus(bound, volume);
  return inOrder([
    ...(reserved === volume ? [] : [updateAction(persistentvolumes, reserved)]),
    ...phaseActions(reserved, 'Bound'),
    ...(bound === claim ? [] : [updateAction(persistentvolumeclaims, bound)]),
    ...(semanticEqual(status, claim.status)
      ? []
      : [updateStatusAction<PersistentVolumeClaim>(persistentvolumeclaims, { ...bound, status })]),
  ]);
}

/** Writes the phase of a volume if it is another one. */
export function phaseActions(
  volume: PersistentVolume,
  phase: 'Available' | 'Bound' | 'Failed',
  message?: string,
): readonly Action[] {
  if (volume.status?.phase === phase) return [];
  const { message: _old, ...status } = volume.status ?? {};
  return [
    updateStatusAction<PersistentVolume>(persistentvolumes, {
      ...volume,
      status: { ...status, phase, ...(message && { message }) },
    }),
  ];
}

function bindClaim(claim: PersistentVolumeClaim, volumeName: string): PersistentVolumeClaim {
  const marked = withAnnotations(claim, { [bindingAnnotations.bindCompleted]: 'yes' });
  if (claim.spec.volumeName === volumeName) return marked;
  return withAnnotations(
    { ...marked, spec: { ...marked.spec, volumeName } },
    { [bindingAnnotations.boundByController]: 'yes' },
  );
}

/** The size is set once. Later it can differ from the volume's, while the file system has not grown yet. */
function boundStatus({ status = {} }: PersistentVolumeClaim, { spec }: PersistentVolume): typeof status {
  const { accessModes, capacity, volumeAttributesClassName } = spec;
  if (status.phase === 'Bound') return { ...status, accessModes };
  return {
    ...status,
    phase: 'Bound',
    accessModes,
    capacity,
    ...(volumeAttributesClassName && { currentVolumeAttributesClassName: volumeAttributesClassName }),
  };
}
