/**
 * How machines become and stay part of a cluster: join tokens, signing of certificates, shared keys, rotation and
 * revocation. This entry point has the messages and the pure decisions. `./host` runs them behind ports, and `./node`
 * implements the ports on a real machine.
 *
 * @example
 * const plan = planStart(await files.inspect(), { joins: false });
 * if (plan.type === 'refuse') console.error(`start the member: ${plan.problem}`);
 */

export { type AdoptedNode, adoptedNodeAt, adoptionPath } from './admission/adopted-node.ts';
export { type ApiHosts, apiNames } from './admission/api-names.ts';
export {
  caAnnotation,
  isRemovedStatus,
  machineRemoved,
  type NodeClaim,
  nodeKeyAnnotation,
  removedStatus,
} from './admission/node-claim.ts';
export {
  type AgentJoinAnswer,
  type AgentJoinRequest,
  addressesPath,
  BadRequest,
  type BeginRotationRequest,
  backupPath,
  type CreateTokenRequest,
  dnsUpstreamVariable,
  type Egress,
  type EncryptionRequest,
  type EndpointsAnswer,
  egressVariable,
  encryptionPath,
  endpointsPath,
  joinPaths,
  kubeletPortsVariable,
  type ListedMember,
  type MemberReport,
  machineLoopbackVariable,
  membersPath,
  nodesPath,
  pullProxyVariable,
  type RotationStatus,
  renewPath,
  rotationPath,
  type SettingsOffer,
  type SettingValues,
  snapshotPath,
  statusPath,
  tokensPath,
} from './messages.ts';
export type { BackupSetup, ClusterRepository, Passphrase } from './secrets/backup-setup.ts';
export {
  type ClusterSecrets,
  caBundle,
  peerCaBundle,
  trustedTokenKeys,
  trustIdOf,
  upgradeSecrets,
} from './secrets/cluster-secrets.ts';
export { type Ca, caMark, sha256Hex } from './secrets/pem.ts';
export type { ClusterSettings, MemberRecord, NextStart } from './start/member-record.ts';
export { type DirectoryFacts, lostDataRemedy, planStart } from './start/plan-start.ts';
export {
  hasSignedForm,
  type JoinRole,
  joinToken,
  type ListedToken,
  parseJoinToken,
  signToken,
  tokenIdOf,
} from './tokens/token.ts';
export {
  type BackedUpVolume,
  backupAnnotations,
  type CopyOutcome,
  type MixedReason,
  restoreOnNodeAnnotation,
  type VolumeBackupAnswer,
  type VolumeBackupWork,
  type VolumeCommand,
  type VolumeCommandAnswer,
  volumeBackupPath,
  volumeCommandPath,
} from './volume-backups.ts';
