/**
 * The ports for time, random numbers, ciphers and logs on a real machine, and helpers for processes: external commands, the state of the
 * heap, sockets as streams, and certificates that change while a server runs.
 *
 * @example
 * import { createLineLogger, createSystemRandom, createSystemTime } from '@trireme/adapter-system';
 *
 * const time = createSystemTime();
 * const logger = createLineLogger({ level: 'info', format: 'text', now: time.now, write: (line) => process.stderr.write(line) });
 * logger.log('info', 'started', { id: createSystemRandom().bytes(4) });
 */
export { byteStreamOf, whenDrained } from './byte-stream.ts';
export { type CurrentTls, currentTls, keepCurrent, trustAnchors } from './current-tls.ts';
export { extractFile } from './extract-file.ts';
export { createHeapGauge, type HeapGauge } from './heap-gauge.ts';
export { createLineLogger, type LineLoggerOptions } from './line-logger.ts';
export { manifestFilesIn } from './manifest-files-in.ts';
export { type CommandOptions, type CommandResult, commandEnvironment, mustRun, runCommand } from './run-command.ts';
export { saveMemoryAtRest } from './save-memory-at-rest.ts';
export { startUserProgram } from './start-user-program.ts';
export { systemCiphers } from './system-ciphers.ts';
export { createSystemRandom } from './system-random.ts';
export { createSystemTime } from './system-time.ts';
export { verifySignature } from './verify-signature.ts';
