/**
 * What every process of Trireme needs from its machine: clock and log, durable files, addresses, worker threads and a
 * socket for metrics.
 */

export { clockOffset, clockOffsetOfDate, type RoundTrip } from './clock-offset.ts';
export { isDirectory, linkTarget, moveDurably, namesIn, pathsIn, readJsonFile, timeInName } from './file-system.ts';
export { metricsSocket, readMetrics, serveMetrics } from './metrics/metrics-socket.ts';
export { addProcessMetrics } from './metrics/process-metrics.ts';
export { withNeighbourMetrics } from './metrics/with-neighbour-metrics.ts';
export { isInRanges } from './network/address-ranges.ts';
export {
  dnsOrdinal,
  firstAddress,
  firstAddressOf,
  httpsUrl,
  isSingleAddress,
  memberUrl,
  parseAddress,
  serviceAddress,
  untilAddressChanges,
} from './network/addresses.ts';
export { checkRanges } from './network/check-ranges.ts';
export { createProcessTasks, type ProcessTasks } from './process-tasks.ts';
export { answerQuestions, askWorker } from './worker-thread.ts';
export { createSystemWorld, untilEndSignal, type World } from './world.ts';
export { syncDirectory, writeFileAtomically, writeFileDurably } from './write-file-atomically.ts';
