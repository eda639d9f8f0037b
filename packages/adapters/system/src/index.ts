/**
 * What every process needs from its machine: clock, random numbers, ciphers and log, durable files, addresses, external commands,
 * worker threads and a socket for metrics.
 *
 * @example
 * import { createLineLogger, createSystemRandom, createSystemTime } from '@trireme/adapter-system';
 *
 * const time = createSystemTime();
 * const logger = createLineLogger({ level: 'info', format: 'text', now: time.now, write: (line) => process.stderr.write(line) });
 * logger.log('info', 'started', { id: createSystemRandom().bytes(4) });
 */
export { byteStreamOf, whenDrained } from './byte-stream.ts';
export { clockOffset, clockOffsetOfDate, type RoundTrip } from './clock-offset.ts';
export { type CurrentTls, currentTls, keepCurrent, trustAnchors } from './current-tls.ts';
export { extractFile } from './extract-file.ts';
export {
  isDirectory,
  linkTarget,
  manifestFilesIn,
  moveDurably,
  namesIfReadable,
  namesIn,
  pathsIn,
  readJsonFile,
  timeInName,
} from './file-system.ts';
export { createHeapGauge, type HeapGauge } from './heap-gauge.ts';
export { createLineLogger, type LineLoggerOptions } from './line-logger.ts';
export { metricsSocket, readEvidence, readMetrics, serveMetrics } from './metrics/metrics-socket.ts';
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
export { isPortFree } from './network/is-port-free.ts';
export { createProcessTasks, type ProcessTasks } from './process-tasks.ts';
export { removeRecursively } from './remove-recursively.ts';
export { type CommandOptions, type CommandResult, commandEnvironment, mustRun, runCommand } from './run-command.ts';
export { saveMemoryAtRest } from './save-memory-at-rest.ts';
export { startUserProgram } from './start-user-program.ts';
export { systemCiphers } from './system-ciphers.ts';
export { createSystemRandom } from './system-random.ts';
export { createSystemTime } from './system-time.ts';
export { verifySignature } from './verify-signature.ts';
export { answerQuestions, askWorker } from './worker-thread.ts';
export { createSystemWorld, untilEndSignal } from './world.ts';
export { syncDirectory, writeFileAtomically, writeFileDurably } from './write-file-atomically.ts';
