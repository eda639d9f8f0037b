import { type FileLock, isLocked, keepersOf, readProcessTable, tryLock } from '@trireme/adapter-supervisor';
import type { Home } from './home.ts';

const pollMs = 50;

/** The descriptor at which a keeper gets its lock. */
export const keeperLockDescriptor = 3;

/**
 * Locks the right to keep the cluster's processes; undefined if the cluster has a keeper. The lock passes from `up` to the keeper
 * and from the keeper to its standby, and is never free in between, so a cluster has one keeper at most.
 */
export async function lockKeeper(home: Home): Promise<FileLock | undefined> {
  for (;;) {
    // Checked first, because keepers of older versions hold no lock.
    if (listedKeepers(home).length > 0) return undefined;
    const lock = await tryLock(home.keeperLock);
    if (lock) return lock;
    // The holder is a keeper that starts or ends, or a command that checks the lock. The next round sees the result.
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

export async function hasKeeper(home: Home): Promise<boolean> {
  return listedKeepers(home).length > 0 || (await isLocked(home.keeperLock));
}

/** Running keepers and standbys other than this process, which may have been a standby itself. */
export function listedKeepers(home: Home): ReturnType<typeof keepersOf> {
  return keepersOf(readProcessTable(home.daemonTable)).filter(({ pid }) => pid !== process.pid);
}
