import { existsSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { minuteMs } from '@trireme/base';

/** As `restic cat lock` prints it. */
export interface Lock {
  readonly time: string;
  readonly exclusive?: boolean;
  readonly hostname: string;
  readonly pid: number;
}

export interface LockFacts {
  readonly nowMs: number;
  readonly hostname: string;
  /** Whether a program other than restic has this process id here, as after a reboot. */
  isOtherProgram(pid: number): boolean;
}

/** A running restic renews its lock every five minutes. Before this age, it may be cut off for a while and then go on. */
const staleMs = 30 * minuteMs;
/** Longer than the start of restic. */
const settleMs = 5000;

/**
 * `restic unlock` removes the locks that are stale, or whose process on this host is gone. If another program has that process id, it
 * keeps the lock and sends SIGHUP to the program. Then only `--remove-all` helps, which is safe if all locks are dead and one is
 * exclusive, since that one keeps new locks out.
 */
export function planUnlock(locks: readonly Lock[], facts: LockFacts): 'dead' | 'all' | 'none' {
  const fresh = locks.filter(({ time }) => !(facts.nowMs - Date.parse(time) > staleMs));
  const misjudged = fresh.filter((lock) => lock.hostname === facts.hostname && facts.isOtherProgram(lock.pid));
  if (misjudged.length === 0) return 'dead';
  return misjudged.length === fresh.length && misjudged.some(({ exclusive }) => exclusive) ? 'all' : 'none';
}

/** `ask` runs restic with these arguments. */
export async function removeDeadLocks(ask: (args: readonly string[]) => Promise<string>): Promise<void> {
  const list = (): Promise<string> => ask(['list', 'locks', '--no-lock']);
  const listed = await list();
  const locks: Lock[] = [];
  for (const id of listed.split('\n').filter(Boolean)) {
    // A lock cannot be read if it has just ended, or if a power cut has emptied it.
    const text = await ask(['cat', 'lock', id, '--no-lock']).catch(() => undefined);
    if (text) locks.push(JSON.parse(text) as Lock);
  }
  const plan = planUnlock(locks, { nowMs: Date.now(), hostname: hostname(), isOtherProgram });
  if (plan === 'dead') await ask(['unlock']);
  if (plan !== 'all' || (await list()) !== listed) return;
  await ask(['unlock', '--remove-all']);
  // The server and the node of one machine can do this at the same time, and must not remove each other's new lock.
  await pause(settleMs);
}

function isOtherProgram(pid: number): boolean {
  const file = `/proc/${pid}/stat`;
  try {
    // A zombie holds no lock either.
    return existsSync(file) && !/^\d+ \(.*r[eu]stic.*\) [^Z]/.test(readFileSync(file, 'utf8'));
  } catch {
    return false;
  }
}
