import type { LogItem } from '../logs.ts';
import type { Unread, UsageSeries } from '../usage.ts';

// Both routes of the kubelet take the parameters of the API's routes, and those of `readPodFilter`. They answer with JSON lines.
// An empty line shows that the node still works on the answer. An answer without `End` was cut off.

interface End {
  readonly end: true;
}

/** Takes a `UsageGrid` in place of `since`, `until` and `points`. */
export const nodeUsageRoute = 'usageRecords';
export type NodeUsageItem = UsageSeries | { readonly unread: Unread } | End;

/** With `follow`, new lines come after `End`. */
export const nodeLogsRoute = 'logRecords';
export type NodeLogItem = LogItem | End;
