/**
 * Serves the routes of an upgrade at members and kubelets, and keeps their jobs in files.
 */

export { type ClusterFormat, finalizeFormat, followFormat, isFinalized, releaseRules } from './cluster-format.ts';
export { createMachinePower } from './machine-power.ts';
export { memberUpgradeRoutes } from './member-routes.ts';
export {
  readPartState,
  startJob,
  startWorker,
  thisNodeJs,
  unfinishedJob,
  upgradeFiles,
  type WorkerTask,
  writeJob,
  writeJobResult,
} from './part-files.ts';
export { checksumHeader, withUpgradeRoutes } from './part-routes.ts';
export { addVersionMetric } from './version-metric.ts';
