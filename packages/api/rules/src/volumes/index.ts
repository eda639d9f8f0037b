/**
 * Rules about persistent volumes that the API, the controllers, the scheduler and the kubelet must agree on: which volume fits a
 * claim, how it is reserved and resized, and the names of attachments. Pure functions, which behave as Kubernetes' own.
 */

export { attachmentName, attachmentVolumeName, hexHash } from './attachment-name.ts';
export { backupNodeOf } from './backup-node.ts';
export {
  type ClaimCopy,
  chooseClaimCopy,
  copiesOfClaim,
  copiesOfVolume,
  type ListedCopy,
  lastWholeCopy,
  namedCopy,
} from './claim-copies.ts';
export { awaitsNodeResize, failedResizeStatus, pendingResizeStatus, resizedStatus } from './claim-resize.ts';
export { atRevision, decideReplicas } from './decide-replicas.ts';
export { findVolume, hasSameMode, isUsableOn, storageOf, volumeMismatch } from './find-volume.ts';
export {
  directoryOn,
  enforceSizeAnnotation,
  formerPathAnnotation,
  localPathProvisioner,
  nodeOfVolume,
  restoreFromAnnotation,
  sizeEnforcedCondition,
  volumesDirectoryAnnotation,
} from './local-path.ts';
export { onlyCopyOn } from './only-copy.ts';
export { type CopyHealth, claimOfVolume, type ReplicaHealth, replicaHealth } from './replica-health.ts';
export {
  placementProblem,
  placeReplica,
  type ReplicaOffer,
  replicaOfferAnnotation,
  replicaOfferOf,
  replicaRefusal,
  replicaSizeBytes,
} from './replica-placement.ts';
export {
  type ReplicaAnswer,
  type ReplicaAssignment,
  type ReplicaReport,
  type ReplicaRequest,
  type ReplicaVersions,
  replicasPath,
} from './replica-protocol.ts';
export { defaultReplicaSettings, replicaSettingsOf, replicaSizes } from './replica-settings.ts';
export {
  isOutdated,
  isReplicas,
  isReplicated,
  nextSerial,
  nodesWithGoodCopy,
  type Replica,
  type ReplicaState,
  type Replicas,
  replicaConditions,
  replicaPorts,
  replicasAnnotation,
  replicasOf,
  replicatedDriver,
  withForcedCopy,
  withReplicas,
} from './replicas.ts';
export { bindingAnnotations, isHeldByMove, isReservedFor, movePrefix, reserveVolume } from './reserve-volume.ts';
export { betaClassAnnotation, isDefaultStorageClass, storageClassName } from './storage-class-name.ts';
export {
  type FileUsage,
  type MeasuredVolume,
  type TransferPass,
  type TransferState,
  type TransferVerb,
  transferPath,
} from './transfer-protocol.ts';
export {
  acceptVolumeRoute,
  restoredReason,
  unusedVolumeId,
  type VolumeReport,
  volumeIdAnnotation,
  volumeReportAnnotation,
  volumeReportOf,
} from './volume-identity.ts';
