/** The driver and the worker of an upgrade on any ports, for the simulation. */

export type { Part } from '../cluster-view.ts';
export { drivePower, type PowerPorts } from './drive-power.ts';
export { type DriverPorts, driveUpgrade } from './drive-upgrade.ts';
export { restartWithChecks } from './restart-with-checks.ts';
