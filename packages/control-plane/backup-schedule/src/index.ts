/**
 * The decisions about a cluster's backups and their copies in a repository.
 *
 * @example
 * const unneeded = copiesToForget(await restic.snapshots(host, { withIncomplete: true }), 12, nowMs);
 */

export { copiesToForget } from './retention.ts';
