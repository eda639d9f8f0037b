/** Reads the old cluster through its API, and rehearses the move on a copy. */
export { readCluster } from './read-cluster.ts';
export { rehearse } from './rehearse.ts';
