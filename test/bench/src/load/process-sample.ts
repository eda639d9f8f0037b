import { readFileSync, writeFileSync } from 'node:fs';

/** `/proc/PID/stat` counts in ticks of 10 ms on every architecture. */
const tickUs = 10_000;

/** User and system time of a process so far. */
export function cpuUs(pid: number): number {
  return timesUs(pid, 11);
}

/** User and system time of the children of a process that have ended. */
export function childrenCpuUs(pid: number): number {
  return timesUs(pid, 13);
}

function timesUs(pid: number, userField: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  // The name in brackets can contain anything, so count fields from its end.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[userField]) + Number(fields[userField + 1])) * tickUs;
}

export function totalCpuUs(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + cpuUs(pid), 0);
}

/** The running processes that the main thread of a process has started. */
export function childrenOf(pid: number): number[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').split(' ').filter(Boolean).map(Number);
}

/** Resets the peak memory of a process. If the kernel cannot, the peak covers the whole life of the process. */
export function resetPeakMemory(pid: number): void {
  try {
    writeFileSync(`/proc/${pid}/clear_refs`, '5');
  } catch {
    // The kernel does not support it.
  }
}

export function peakRssMb(pid: number): number {
  return kilobytes(pid, 'VmHWM') / 1024;
}

export function rssMb(pid: number): number {
  return kilobytes(pid, 'VmRSS') / 1024;
}

function kilobytes(pid: number, name: string): number {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  const found = new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status);
  return Number(found?.[1] ?? 0);
}
