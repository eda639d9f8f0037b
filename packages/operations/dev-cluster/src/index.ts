/** The clusters of `up`: their directories, and the daemon that starts their servers and agents. Only the app imports it. */

export { changeSpec } from './change-spec.ts';
export { type ClusterSpec, givenAuditLog, portsOf } from './cluster-spec.ts';
export { baseImage, imagePackages } from './containers/recipes.ts';
export type { DaemonOptions } from './daemon/run-daemon.ts';
export { devClusters } from './dev-clusters.ts';
export { type DownOptions, podLimitsMs } from './down/down-options.ts';
export { homeOf, readSpec, requireSpec } from './home.ts';
export { mergedNames, mergeKubeconfig, rememberMerged, userKubeconfig } from './merged-kubeconfigs.ts';
export { pathsOfNode } from './node-plan.ts';
export type { UpOptions } from './up/up-options.ts';
