/**
 * The wire types and paths of usage, logs and evidence. Pure, and usable in a browser. `@trireme/telemetry/queries` answers requests for them, and
 * `@trireme/telemetry/client` reads them.
 *
 * @example
 * import { type Usage, usagePath } from '@trireme/telemetry';
 *
 * const usage: Usage = await (await fetch(usagePath({ namespace: 'shop' }))).json();
 */
export {
  type AnswerSign,
  type ContainerEvidence,
  type Episode,
  type Evidence,
  episodeGapMs,
  evidencePath,
  evidenceRights,
  extendEpisode,
  type Lookup,
  type MountSpace,
  type OddVariable,
  type PodEvidence,
  type RouteAnswer,
  type RouteEvidence,
  type ServedCertificate,
} from './evidence.ts';
export { type LogItem, type LogLine, type LogsQuery, logsPath, repeatsOf } from './logs.ts';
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
