/**
 * The write-ahead log: segments of checksummed records on the port `Disk`. All waiting appends share one sync.
 *
 * @example
 * const { log, contents } = await openLog({ disk, time, logger: silentLogger });
 * await log.append({ hardState: { term: 1, vote: 1, commit: 0 }, entries: [] });
 */
export { packEntry, unpackEntry } from './codec.ts';
export { readCommittedEntries } from './committed-entries.ts';
export { crc32c } from './crc32c.ts';
export { hasLog, openLog } from './open-log.ts';
export { LogDamagedError } from './read-log.ts';
export type { Repair } from './repair-file.ts';
export type { WriteAheadLog } from './write-ahead-log.ts';
