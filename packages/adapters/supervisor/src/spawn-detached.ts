import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { messageOf } from '@trireme/base';
import type { Time } from '@trireme/ports';
import type { ProcessSpec } from './process-table.ts';

/**
 * Starts a process that can outlive this one, with its output in its log file. Returns its pid; undefined if it cannot start.
 * In both cases `onEnd` is called once, later.
 */
export function spawnDetached(
  spec: ProcessSpec,
  time: Time,
  onEnd: (cause: string, livedMs: number) => void,
): number | undefined {
  let log: number;
  try {
    mkdirSync(dirname(spec.logFile), { recursive: true });
    log = openSync(spec.logFile, 'a', 0o640);
  } catch (error) {
    time.after(0, () => onEnd(`cannot start: ${messageOf(error)}`, 0));
    return undefined;
  }
  const child = spawn(spec.command, spec.args, {
    detached: true,
    stdio: [
      spec.lifeline || spec.attach ? 'pipe' : 'ignore',
      spec.attach ? 'pipe' : log,
      log,
      ...(spec.descriptor === undefined ? [] : [spec.descriptor]),
    ],
    env: { ...process.env, ...spec.env },
  });
  closeSync(log);
  const { stdin, stdout } = child;
  if (stdin && stdout) spec.attach?.({ stdin, stdout });
  const startedMs = time.monotonic();
  let ended = false;
  const end = (cause: string): void => {
    if (ended) return;
    ended = true;
    onEnd(cause, time.monotonic() - startedMs);
  };
  child.once('error', (error) => end(`cannot start: ${error.message}`));
  child.once('exit', (code, signalName) => end(signalName ?? `exit ${code}`));
  child.unref();
  return child.pid;
}
