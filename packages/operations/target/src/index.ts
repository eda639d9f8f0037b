/**
 * Chooses the cluster of a command by one rule, and connects to it. `chooseTarget` documents the order.
 *
 * @example
 * const request = { as: 'administrator', effect: 'reads' } as const;
 * const { target } = chooseTarget(request, readSources(request, devClusters));
 * const members = await askCluster(target, { what: 'list members', path: membersPath });
 */

export { chooseTarget, describeChoice, type Effect, noCluster, type TargetRequest } from './choose-target.ts';
export { accessOf, askCluster, connect, serverOf, withTransport } from './connect.ts';
export { diskWarning, freeDiskBytes } from './disk-space.ts';
export { createMemberSurvey, type SurveyedMember } from './member-survey.ts';
export { keeperStatus, processesOf, processStatus } from './process-status.ts';
export { certificatesOf, contextTarget, likelyUrl, otherTargets, readSources, serverTarget } from './read-sources.ts';
export {
  defaultClusterName,
  type Keeper,
  type KeptClusters,
  type LocalhostPort,
  type PinnedProgram,
  type ProcessStatus,
  type Target,
} from './target.ts';
