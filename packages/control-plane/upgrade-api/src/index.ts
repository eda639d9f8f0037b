/**
 * Versions of members and nodes, and the messages of an upgrade. Releases exchange these messages with each other, so a field may be
 * added, but not changed. `@trireme/upgrade-api/node` serves them.
 */

export {
  type Change,
  type Goal,
  type Job,
  type NodeJs,
  nodeUpgradePath,
  type Order,
  type PartPlace,
  type PartState,
  type Role,
  upgradePath,
  upgradePaths,
  versionPath,
} from './messages.ts';
export { type Machine, type PowerGoal, type PowerOrder, type RebootNeed, stoppedAnnotation } from './power-messages.ts';
export { isForeignNode, isOlder, kubeletVersionOf, newestFormat, versionOfKubelet, versionText } from './versions.ts';
