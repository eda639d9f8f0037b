import { parseQuantity, quantityValue, timeText } from '@trireme/api-machinery';
import { hasCode, type JsonObject, messageOf } from '@trireme/base';
import type { ApiClient, EventRecorder } from '@trireme/client';
import type { Clock, Timers } from '@trireme/ports';
import { awaitsNodeResize, failedResizeStatus, resizedStatus } from '@trireme/rules/volumes';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { callApi } from '../call-api.ts';
import type { DriverVolume } from './csi/driver-volume.ts';
import type { DriverVolumes } from './csi/driver-volumes.ts';

/** The last step of a resize: after the volume, its file system grows on the node. */
export interface ClaimGrowth {
  /** Does nothing unless the claim waits for this step. A failure does not keep the pod from its volume. */
  apply(pod: Pod, claim: PersistentVolumeClaim, volume: PersistentVolume, ofDriver: DriverVolume): Promise<void>;
}

export interface ClaimGrowthDeps {
  readonly client: ApiClient;
  readonly drivers: Pick<DriverVolumes, 'expand'>;
  readonly time: Clock & Timers;
  readonly recorder: EventRecorder;
}

/** Replaces the size, the steps of a resize and the conditions of a claim. Fails if the claim has changed meanwhile. */
export async function reportClaimStatus(
  { client, time }: Pick<ClaimGrowthDeps, 'client' | 'time'>,
  { metadata: { name, namespace, resourceVersion } }: PersistentVolumeClaim,
  status: PersistentVolumeClaim['status'],
): Promise<void> {
  // A merge patch removes a field only if it is null.
  const absent = { allocatedResourceStatuses: null, conditions: null };
  const body = { metadata: { resourceVersion }, status: { ...absent, ...status } } as unknown as JsonObject;
  await callApi(time, 'report the size of a claim', (signal) =>
    client
      .resource(persistentvolumeclaims)
      .patch({ name, namespace }, { type: 'merge', body }, { subresource: 'status', signal }),
  );
}

export function createClaimGrowth(deps: ClaimGrowthDeps): ClaimGrowth {
  const { drivers, time, recorder } = deps;
  return {
    async apply(pod, claim, volume, ofDriver) {
      const storage = volume.spec.capacity?.storage;
      if (!storage || !awaitsNodeResize(claim)) return;
      const { name } = volume.metadata;
      try {
        await drivers.expand(pod, ofDriver, quantityValue(parseQuantity(storage)));
      } catch (error) {
        const message = messageOf(error);
        const isFinal = hasCode(error, 'infeasible') || hasCode(error, 'not-found');
        recorder.event(
          pod,
          'Warning',
          'VolumeResizeFailed',
          `NodeExpandVolume.NodeExpandVolume failed for volume "${name}" : Expander.NodeExpand failed to expand the volume : ${message}`,
        );
        await reportClaimStatus(
          deps,
          claim,
          failedResizeStatus(claim, { message, isFinal, time: timeText(time.now()) }),
        );
        return;
      }
      await reportClaimStatus(deps, claim, resizedStatus(claim, storage));
      const message = `MountVolume.NodeExpandVolume succeeded for volume "${name}" ${pod.spec.nodeName ?? ''}`;
      recorder.event(pod, 'Normal', 'FileSystemResizeSuccessful', message);
      recorder.event(claim, 'Normal', 'FileSystemResizeSuccessful', message);
    },
  };
}
