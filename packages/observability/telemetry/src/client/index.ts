/**
 * Reads and shows the usage and the logs of workloads, with the permissions of the transport and from any Kubernetes API.
 *
 * @example
 * import { choosePods, createLineFormat, readLogs } from '@trireme/telemetry/client';
 *
 * const deps = { transport, time, note: console.error };
 * const pods = await choosePods(deps, 'shop', { kind: 'deploy', name: 'web' });
 * for await (const items of readLogs(deps, 'shop', { ...pods, tail: 100 })) console.log(items);
 */
export type { ReaderDeps } from './api-reader.ts';
export { choosePods, type PodChoice } from './choose-pods.ts';
export { createLineFormat } from './line-format.ts';
export { readLogs } from './read-logs.ts';
export { readUsage } from './read-usage.ts';
export { type Suggestion, suggestRequests } from './suggest-requests.ts';
export { meanOf, peakOf, sparkline } from './usage-values.ts';
