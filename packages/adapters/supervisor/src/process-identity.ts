import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { sleep, type Time } from '@trireme/ports';

/**
 * The start time of a process, in the system's own format. Pids are reused, so pid and start time together identify a
 * process. Undefined if there is no such process, or only a zombie.
 */
export function startMarkOf(pid: number): string | undefined {
  if (process.platform === 'linux') {
    try {
      // The file of the main thread, because qemu-user shows a process another start time in /proc/PID/stat than others see.
      const stat = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8');
      // The name in parentheses may contain spaces and parentheses, so fields are counted after the last parenthesis.
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      return fields[0] === 'Z' ? undefined : fields[19];
    } catch {
      return undefined;
    }
  }
  try {
    return execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], { encoding: 'utf8' }).trim() || undefined;
  } catch {
    return undefined;
  }
}

export function isAlive(pid: number, startMark: string): boolean {
  return startMarkOf(pid) === startMark;
}

/** True if the recorded process still runs. */
export function isRunning<T extends { readonly pid?: number; readonly startMark?: string }>(
  known: T,
): known is T & { readonly pid: number; readonly startMark: string } {
  return known.pid !== undefined && known.startMark !== undefined && isAlive(known.pid, known.startMark);
}

/** Resident memory in bytes; undefined if the system does not report it. */
export function residentBytes(pid: number): number | undefined {
  try {
    const pages = Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]);
    return Number.isFinite(pages) ? pages * 4096 : undefined;
  } catch {
    return undefined;
  }
}

/** Sends a signal. Does nothing if the process has already ended. */
export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** Sends SIGTERM, and SIGKILL after `graceMs`. Resolves when the process has ended. */
export async function endProcess(time: Time, pid: number, startMark: string, graceMs: number): Promise<void> {
  signal(pid, 'SIGTERM');
  const deadlineMs = time.monotonic() + graceMs;
  while (isAlive(pid, startMark) && time.monotonic() < deadlineMs) await sleep(time, 20);
  if (!isAlive(pid, startMark)) return;
  signal(pid, 'SIGKILL');
  while (isAlive(pid, startMark)) await sleep(time, 10);
}
