/**
 * Starts child processes, restarts them when they end, rotates their logs, and finds them again after its own restart.
 * It also knows how to start this program.
 */

export { type FileLock, isLocked, tryLock, waitForLock } from './file-lock.ts';
export { endProcess, isRunning, residentBytes, signal, startMarkOf } from './process-identity.ts';
export {
  type ProcessSpec,
  type ProcessState,
  type ProcessTable,
  readProcessTable,
  writeProcessTable,
} from './process-table.ts';
export { cacheDirectory, homeRoot, programRoot } from './program-root.ts';
export { entryIn, readVersion, thisVersion } from './program-version.ts';
export { firstLife, nextLife, restartDelayMs } from './restart-delay.ts';
export { spawnDetached } from './spawn-detached.ts';
export { keepersOf, standbySpec } from './standby.ts';
export { createSupervisor, type Supervisor } from './supervisor.ts';
export { type ProgramCommand, revisionOf, serverArgs, thisProgram } from './this-program.ts';
