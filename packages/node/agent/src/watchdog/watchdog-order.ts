import { existsSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { writeFileAtomically } from '@trireme/adapter-system';

/** The agent's order to its watchdog. */
export interface WatchdogOrder {
  readonly cgroups: readonly string[];
  /** A time of `uptimeMs`. */
  readonly deadlineMs: number;
  /** Later deadlines for some of the groups. The watchdog of 0.3 ignores them. */
  readonly extended?: readonly WatchdogOrder[];
}

/** The control groups to kill at this time. */
export function dueCgroups({ cgroups, deadlineMs, extended = [] }: WatchdogOrder, nowMs: number): readonly string[] {
  const spared = extended.flatMap((order) => (nowMs < order.deadlineMs ? order.cgroups : []));
  return nowMs < deadlineMs ? [] : cgroups.filter((cgroup) => !spared.includes(cgroup));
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
