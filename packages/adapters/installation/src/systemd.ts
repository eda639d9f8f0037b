import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';

/** False in most containers. */
export function hasSystemd(): boolean {
  return existsSync('/run/systemd/system');
}

/** Runs systemctl and returns its output. Throws 'systemctl' if it fails. */
export function systemctl(...args: readonly string[]): string {
  const { error, status, stdout, stderr } = spawnSync('systemctl', args, {
    encoding: 'utf8',
    env: commandEnvironment(),
  });
  if (!error && status === 0) return stdout;
  throw new CodedError('systemctl', `systemctl ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
}

export interface UnitState {
  /** Undefined while the main process does not run. */
  readonly pid: number | undefined;
  /** How often systemd has started it again since a command started it. */
  readonly restarts: number;
}

export function unitState(unitName: string): UnitState {
  const text = systemctl('show', '--property=MainPID,NRestarts', unitName);
  const number = (name: string): number => Number(new RegExp(`^${name}=(\\d+)`, 'm').exec(text)?.[1] ?? 0);
  return { pid: number('MainPID') || undefined, restarts: number('NRestarts') };
}

/** The end of a unit's journal, without repeated lines. Empty if there is no journal. */
export function lastLogLines(unitName: string, count: number): readonly string[] {
  const args = ['--unit', unitName, '--lines', String(count), '--output', 'cat', '--no-pager'];
  const { stdout } = spawnSync('journalctl', args, { encoding: 'utf8', env: commandEnvironment() });
  return [...new Set((stdout ?? '').split('\n').filter((line) => line !== ''))];
}
