import { existsSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { writeFileAtomically } from '@trireme/adapter-system';

/** The agent's order to its watchdog. */
export interface WatchdogOrder {
  readonly cgroups: readonly string[];
  /** A time of `uptimeMs`. */
  readonly deadlineMs: number;
}

/** A monotonic clock that all processes share, and that also counts while the machine is suspended. */
export function uptimeMs(): number {
  return uptime() * 1000;
}

export function writeOrder(file: string, order: WatchdogOrder): void {
  writeFileAtomically(file, JSON.stringify(order), 0o600);
}

export function readOrder(file: string): WatchdogOrder | undefined {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as WatchdogOrder) : undefined;
}
