/**
 * Records every change of the API's objects from the store's watch into files, within an age and a size, and reads past states and
 * changes from them. A failure of the history never reaches the store: it becomes a gap.
 *
 * @example
 * import { createHistory } from '@trireme/history-recorder';
 * import { zlibCodec } from '@trireme/history-recorder/node';
 *
 * const limits = { maxAgeMs: 86_400_000, maxBytes: 2 ** 26 };
 * const history = createHistory({ kv, time, logger, disk, codec: zlibCodec }, limits);
 * const names = await history.at({ timeMs: time.now() - 60_000 }, async (past) => {
 *   return (await past.list('core/pods', 'default/')).map(({ path }) => path);
 * });
 * await history.stop();
 */
export type { Row } from './files/block.ts';
export { createHistory, type History } from './history.ts';
export { isRecorded } from './keys.ts';
export type { SegmentInfo } from './ports.ts';
export {
  defaultHistoryLimits,
  type HistoryCipher,
  type HistoryFiles,
  type HistoryLimits,
  type HistoryPeer,
} from './ports.ts';
export { type Beginning, type ChangeFilter, isBefore } from './read/change-filter.ts';
export type { FoundChange } from './read/find-changes.ts';
export type { PastMoment, PastState } from './read/past-state.ts';
