/** The engine of restores and recoveries on any ports, for the simulation. */

export { perform, prepareRecovery, type RestorePorts, restore } from './engine.ts';
export type { FileStep } from './restore-request.ts';
