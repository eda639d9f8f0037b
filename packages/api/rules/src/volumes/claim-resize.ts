import type { PersistentVolumeClaim, PersistentVolumeClaimCondition } from '@trireme/schema/types/core/v1';

type ClaimStatus = NonNullable<PersistentVolumeClaim['status']>;

/** The conditions of a resize. They end with it. */
const resizeConditions: readonly string[] = [
  'Resizing',
  'FileSystemResizePending',
  'ControllerResizeError',
  'NodeResizeError',
];

/** True if the volume has grown, and the node must grow its file system. A resizer outside the cluster decides that. */
export function awaitsNodeResize({ status }: PersistentVolumeClaim): boolean {
  const step = status?.allocatedResourceStatuses?.storage;
  return step === 'NodeResizePending' || step === 'NodeResizeInProgress';
}

/** The status of a claim whose volume has grown, and whose node must follow. */
export function pendingResizeStatus({ status = {} }: PersistentVolumeClaim, time: string): ClaimStatus {
  const condition: PersistentVolumeClaimCondition = {
    type: 'FileSystemResizePending',
    status: 'True',
    lastTransitionTime: time,
    message: 'The node raises the limit of the volume when a pod uses it.',
  };
  return {
    ...status,
    conditions: [...(status.conditions ?? []).filter(({ type }) => type !== condition.type), condition],
    allocatedResourceStatuses: { ...status.allocatedResourceStatuses, storage: 'NodeResizePending' },
  };
}

/** The status of a claim whose resize to `storage` is complete. */
export function resizedStatus({ status = {} }: PersistentVolumeClaim, storage: string): ClaimStatus {
  const { allocatedResourceStatuses, conditions = [], ...rest } = status;
  const { storage: _done, ...otherSteps } = allocatedResourceStatuses ?? {};
  const others = conditions.filter(({ type }) => !resizeConditions.includes(type));
  return {
    ...rest,
    capacity: { ...status.capacity, storage },
    ...(Object.keys(otherSteps).length > 0 && { allocatedResourceStatuses: otherSteps }),
    ...(others.length > 0 && { conditions: others }),
  };
}

/** The status of a claim whose file system did not grow. `isFinal`: the size must change before another try. */
export function failedResizeStatus(
  { status = {} }: PersistentVolumeClaim,
  failure: { readonly message: string; readonly isFinal: boolean; readonly time: string },
): ClaimStatus {
  const condition: PersistentVolumeClaimCondition = {
    type: 'NodeResizeError',
    status: 'True',
    lastTransitionTime: failure.time,
    message: `failed to expand pvc with ${failure.message}`,
  };
  const others = (status.conditions ?? []).filter(({ type }) => type !== condition.type);
  const steps = { ...status.allocatedResourceStatuses, storage: 'NodeResizeInfeasible' };
  return {
    ...status,
    conditions: [...others, condition],
    ...(failure.isFinal && { allocatedResourceStatuses: steps }),
  };
}
