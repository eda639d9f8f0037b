/**
 * Collects the state of a cluster's members, nodes and processes, and judges it. The alert rules judge the same metrics.
 *
 * @example
 * import { collectStatus } from '@trireme/status';
 *
 * const { verdict, findings } = await collectStatus(target);
 */

export { alertRulesText, prometheusRuleText } from './alert-rules.ts';
export type { ClusterStatus, Finding, NodeStatus } from './cluster-status.ts';
export { collectStatus } from './collect.ts';
export { findMembers } from './find-members.ts';
export { listNodes } from './list-nodes.ts';
