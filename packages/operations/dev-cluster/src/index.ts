/**
 * The clusters of `up`: their directories, and the daemon that starts their servers and agents on this machine. It
 * also finds the cluster that a command is about.
 */

export { adminTransport } from './admin-client.ts';
export { askMember, serverOf, transportTo, transportToMembers } from './ask-member.ts';
export { changeSpec } from './change-spec.ts';
export { type ClusterSpec, givenAuditLog, type MemberSpec, portsOf, presentNodes } from './cluster-spec.ts';
export { connectCluster } from './connect-cluster.ts';
export type { DaemonOptions } from './daemon/daemon-options.ts';
export { type PinnedProgram, pinProgram, readPinnedProgram } from './daemon/pinned-programs.ts';
export { diskWarning, freeDiskBytes } from './disk-space.ts';
export { type DownOptions, podLimitsMs } from './down/down-options.ts';
export { removePodLogs } from './down/remove-pod-logs.ts';
export {
  type Cluster,
  type ClusterChoice,
  findCluster,
  findClusterToChange,
  findLocalCluster,
  type LocalCluster,
  meansLocalCluster,
  preferUserKubeconfig,
} from './find-cluster.ts';
export { defaultClusterName, type Home, homeOf, requireSpec } from './home.ts';
export { createMemberSurvey, type SurveyedMember } from './member-survey.ts';
export { mergedNames, mergeKubeconfig, rememberMerged, userKubeconfig } from './merged-kubeconfigs.ts';
export { pathsOfNode } from './node-plan.ts';
export { memberProcesses, type ProcessStatus, processStatuses } from './process-statuses.ts';
export { readClusterSecrets } from './refresh-access.ts';
export { withStoppedCluster } from './stopped-cluster.ts';
export { replaceKeeper } from './up/start-keeper.ts';
export type { UpOptions } from './up/up-options.ts';
