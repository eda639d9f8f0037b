/** The states of a node's copy of a replicated volume, and the steps that change it. `./host` plans and runs these steps. */
export type { DeviceState, DiskState, Link } from './copy-facts.ts';
export type { Step } from './next-step.ts';
