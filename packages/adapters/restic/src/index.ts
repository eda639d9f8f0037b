/**
 * Copies files and directories to a repository and back, with the program restic (0.14 or newer). No secret is on a command line.
 *
 * @example
 * const restic = createRestic({ url: 'sftp:backup@nas:/cluster', password, credentials: {} }, { cacheDirectory });
 * await restic.saveDirectory('/data/db', { host: 'shop', tags: { claim: 'default/db' } });
 * const [newest] = (await restic.snapshots('shop')).toReversed();
 */

export { createRestic, type Restic } from './create-restic.ts';
export { checkRepositoryUrl, parseCredentials, type Repository, requireCredentials } from './repository.ts';
export type { Snapshot } from './snapshots.ts';
export type { ResticResult, ResticRun, ResticRunner } from './spawn-restic.ts';
