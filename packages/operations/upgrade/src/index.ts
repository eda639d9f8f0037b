/**
 * Plans the upgrade of a cluster: which member or node is next, when it is safe to restart, and when to go back. At most one member is
 * down at a time. `@trireme/upgrade/node` runs the plan on real machines.
 *
 * @example
 * const { run, action } = decide(goal, firstRun, view, nowMs);
 */

export type { Action } from './decide.ts';
export { planReboot, planShutdown } from './power/plan-power.ts';
