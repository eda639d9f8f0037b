/**
 * The wire types and paths of what a cluster records: the history of its objects, usage and logs. Pure, and usable in a browser.
 *
 * @example
 * import { type ChangeList, changesPath } from '@trireme/records';
 *
 * const changes: ChangeList = await (await fetch(changesPath({ namespace: 'shop', limit: 20 }))).json();
 */
export {
  type Activity,
  type Author,
  activityPath,
  atHeader,
  type Change,
  type ChangeList,
  type ChangeQuery,
  changesPath,
  forgetSecretPath,
  type HistoryStatus,
  historyPath,
  type Moment,
  pathAt,
  recordsRoot,
} from './history.ts';
export type { PodListener, PodListenerList } from './listeners.ts';
export { type LogItem, type LogLine, type LogsQuery, logsPath, maxLogTail } from './logs.ts';
export {
  maxUsagePoints,
  type Unread,
  type Usage,
  type UsageLevel,
  type UsageQuery,
  type UsageResources,
  type UsageSeries,
  type UsageValues,
  usagePath,
} from './usage.ts';
