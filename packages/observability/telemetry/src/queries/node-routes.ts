import type { LogItem } from '../logs.ts';
import type { Unread, UsageSeries } from '../usage.ts';

// The kubelet's routes for usage and logs take the parameters of the API's routes, and those of `readPodFilter`. They answer with JSON lines.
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

/** Takes `namespace`, `kind` and `name`, and answers with an `Evidence` on one line. */
export const nodeEvidenceRoute = 'evidenceRecords';
