/**
 * Decides how another Kubernetes cluster moves into Trireme. Pure functions over a snapshot of that cluster.
 *
 * @example
 * const plan = planAdoption(await readCluster({ transport, time }), {});
 * console.log(formatReport(plan));
 */

export { flagsOf } from './derive-flags.ts';
export { formatReport, type Report } from './finding.ts';
export { planAdoption } from './plan-adoption.ts';
