/** Keeps a node's copies of replicated volumes as the cluster wants them, and mounts them. All effects go through ports. */
export type { Arbiter, CopyDevices } from './ports.ts';
export { createReplicatedVolumes, type ReplicatedVolumes } from './replicated-volumes.ts';
export { storageDriverOf } from './storage-driver.ts';
