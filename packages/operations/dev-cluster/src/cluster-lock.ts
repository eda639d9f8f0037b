import { ftruncateSync, writeSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type FileLock, homeRoot, tryLock, waitForLock } from '@trireme/adapter-supervisor';
import { homeOf, makeHomeRoot } from './home.ts';

export interface Change {
  readonly clusterName: string;
  /** The command that makes the change, as other waiting commands show it: 'up'. */
  readonly command: string;
  /** Called once if another command has to end first. */
  readonly onWait: (text: string) => void;
}

/**
 * Runs `work` while no other command on this machine changes the same cluster. Concurrent commands take turns, and each sees the
 * changes of the one before it.
 */
export async function withClusterLock<T>({ clusterName, command, onWait }: Change, work: () => Promise<T>): Promise<T> {
  makeHomeRoot();
  const file = homeOf(clusterName).changeLock;
  const lock = (await tryLock(file)) ?? (await waitFor(file, clusterName, onWait));
  try {
    ftruncateSync(lock.descriptor);
    writeSync(lock.descriptor, `./trireme ${command} (process ${process.pid})`);
    return await work();
  } finally {
    lock.remove();
  }
}

/** Runs `work`, which chooses ports and address ranges, while no other command chooses them for another new cluster. */
export async function withPlacementLock<T>(work: () => Promise<T>): Promise<T> {
  const lock = await waitForLock(join(homeRoot(), '.lock'));
  try {
    return await work();
  } finally {
    lock.remove();
  }
}

async function waitFor(file: string, clusterName: string, onWait: Change['onWait']): Promise<FileLock> {
  onWait(`Waiting for ${await holderOf(file)}, which is changing cluster ${clusterName}`);
  return waitForLock(file);
}

/** The holder writes its name just after it has locked the file, and removes the file when it ends. */
async function holderOf(file: string): Promise<string> {
  for (let tries = 0; tries < 10; tries++) {
    const holder = await readFile(file, 'utf8').catch(() => '');
    if (holder !== '') return holder;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  return 'another command';
}
