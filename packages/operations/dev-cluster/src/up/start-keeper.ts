import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, statSync } from 'node:fs';
import { isRunning, type ProgramCommand, signal } from '@trireme/adapter-supervisor';
import { CodedError } from '@trireme/base';
import type { Home } from '../home.ts';
import { hasKeeper, keeperLockDescriptor, listedKeepers, lockKeeper } from '../keeper-lock.ts';

/** The keeper of the cluster's processes, for commands that wait for the cluster. */
export interface Keeper {
  /** False if the keeper was already running. */
  readonly fresh: boolean;
  /** Throws if the keeper has ended, with the last lines of its log: the cluster cannot become ready without it. */
  check(): Promise<void>;
}

const lastLines = 10;
const pollMs = 20;

/** Starts the keeper in the background unless one runs. Resolves when other commands can find it, or when it has ended. */
export async function startKeeper(self: ProgramCommand, home: Home, clusterName: string): Promise<Keeper> {
  const lock = await lockKeeper(home);
  const logStart = statSync(home.daemonLog, { throwIfNoEntry: false })?.size ?? 0;
  const end = lock ? spawnKeeper(self, home, clusterName, lock.descriptor) : () => undefined;
  // The keeper has inherited the lock and holds it alone from here on.
  lock?.release();
  while (lock && listedKeepers(home).length === 0 && end() === undefined)
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  return {
    fresh: lock !== undefined,
    async check() {
      if (await hasKeeper(home)) return;
      throw keeperEnded(home, clusterName, end() ?? 'it was stopped or killed', logStart);
    },
  };
}

function keeperEnded(home: Home, clusterName: string, why: string, logStart: number): CodedError {
  if (!existsSync(home.specFile))
    return new CodedError('gone', `wait for ${clusterName}: the cluster was removed by another command`);
  const text = readFileSync(home.daemonLog).subarray(logStart).toString().trim();
  const said =
    text === '' ? 'It wrote nothing to its log.' : `Its log ends:\n${text.split('\n').slice(-lastLines).join('\n')}`;
  return new CodedError(
    'keeper-ended',
    `start the processes of ${clusterName}: their keeper ended (${why}). ${said}\nCorrect that and run ./trireme up again. The whole log: ./trireme logs up --name ${clusterName}`,
  );
}

/** Returns a function for the keeper's exit status; undefined while it runs. */
function spawnKeeper(self: ProgramCommand, home: Home, clusterName: string, lock: number): () => string | undefined {
  const log = openSync(home.daemonLog, 'a', 0o640);
  const args = ['daemon', '--name', clusterName, '--lock-descriptor', String(keeperLockDescriptor)];
  const child = spawn(self.node, [...self.args, ...args], { detached: true, stdio: ['ignore', log, log, lock] });
  closeSync(log);
  let end: string | undefined;
  child.once('error', (error) => {
    end = error.message;
  });
  child.once('exit', (code, signal) => {
    end = signal ?? `exit ${code}`;
  });
  child.unref();
  return () => end;
}

/** Replaces the keeper by one of `self`. The new one adopts the servers and agents, which keep running. */
export async function replaceKeeper(self: ProgramCommand, home: Home, clusterName: string): Promise<void> {
  // Keeper and standby replace each other, so both stop before either ends. SIGTERM would end the cluster.
  const keepers = listedKeepers(home);
  for (const name of ['SIGSTOP', 'SIGKILL'] as const) for (const { pid } of keepers) signal(pid, name);
  while (keepers.some(isRunning)) await new Promise((resolve) => setTimeout(resolve, pollMs));
  await (await startKeeper(self, home, clusterName)).check();
}
