/**
 * The work behind `trireme volume`. A move keeps its state in the cluster, so the same call continues after an interruption.
 *
 * @example
 * await moveClaims(deps, { namespace: 'shop', names: ['data-db-0'], node: 'm2' });
 */
export { forceCopy, planForce } from './force-copy.ts';
export { type ListedClaim, listClaims } from './list-claims.ts';
export { endMove, moveClaims } from './move/move-claims.ts';
export { claimKeysOf, type Move } from './move/move-record.ts';
export type { MoveDeps } from './move/run-steps.ts';
export { readClaims } from './read-claims.ts';
