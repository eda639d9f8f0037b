/**
 * Queries of usage and logs. Each node answers for its own pods, and the API server merges the answers.
 *
 * @example
 * import { mergeLogs, readLogFilter } from '@trireme/telemetry/queries';
 *
 * const filter = readLogFilter(new URLSearchParams('grep=error&tail=100'));
 * for await (const lines of mergeLogs(sources)) print(lines);
 */
export { createLastLines, type LastLines } from './last-lines.ts';
export { type LogFilter, logTime, logTimeAt, readLogFilter } from './log-filter.ts';
export { byTime, type LogBatches, mergeLogs } from './merge-logs.ts';
export {
  type NodeLogItem,
  type NodeUsageItem,
  nodeEvidenceRoute,
  nodeLogsRoute,
  nodeUsageRoute,
} from './node-routes.ts';
export { type PodDescription, type PodFilter, readPodFilter } from './pod-filter.ts';
export { jsonLines, readLines } from './text-lines.ts';
export {
  coarseStepSeconds,
  detailStepSeconds,
  gridOf,
  readUsageLevel,
  type UsageGrid,
} from './usage-grid.ts';
