/**
 * Upgrades on real machines: the command, the driver, and the worker that restarts one member or node.
 */

export { type PowerOptions, runPower } from './power/run-power.ts';
export { runUpgrade, type UpgradeOptions } from './run-upgrade.ts';
export { runWorker } from './run-worker.ts';
