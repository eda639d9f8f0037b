import { readFileSync } from 'node:fs';
import { endProcess, isRunning, type ProcessState, readProcessTable, thisProgram } from '@trireme/adapter-supervisor';
import {
  type Home,
  homeOf,
  type PinnedProgram,
  pinProgram,
  readPinnedProgram,
  replaceKeeper,
} from '@trireme/dev-cluster';
import type { Time } from '@trireme/ports';
import type { PartPlace } from '@trireme/upgrade-api';
import type { Launcher } from './launcher.ts';
import { readRunningProcess } from './running-process.ts';

const graceMs = 30_000;
/** A keeper starts a process again at once, so it gets one that does nothing. */
const placeholder: PinnedProgram = { command: ['sh', '-c', 'exec sleep 600'] };

export function createKeeperLauncher(
  time: Time,
  { clusterName, process: name }: NonNullable<PartPlace['keeper']>,
): Launcher<PinnedProgram> {
  const home = homeOf(clusterName);
  const stateNow = () => readProcessTable(home.daemonTable)?.processes.find((each) => each.name === name);
  const end = async (): Promise<void> => {
    const state = stateNow();
    if (state && isRunning(state)) await endProcess(time, state.pid, state.startMark, graceMs);
  };
  let restartsAtStart = 0;
  return {
    root: home.directory,
    async describe(release) {
      const running = programOf(stateNow(), name);
      return {
        entry: running.command.at(-1) ?? '',
        back: readPinnedProgram(home, name) ?? running,
        forth: { command: [release.command] },
      };
    },
    async stop() {
      pinProgram(home, name, placeholder);
      await end();
    },
    async start(program) {
      pinProgram(home, name, program);
      await end();
      restartsAtStart = (stateNow()?.restarts ?? 0) + 1;
    },
    crashes: () => (stateNow()?.restarts ?? 0) - restartsAtStart,
    lastLogLines: () =>
      readFileSync(stateNow()?.logFile ?? home.daemonLog, 'utf8')
        .trimEnd()
        .split('\n')
        .slice(-30),
  };
}

/** Gives the cluster a keeper of this program, which starts each process as before until its own step. */
export async function takeOverKeeper(home: Home, clusterName: string): Promise<void> {
  for (const state of readProcessTable(home.daemonTable)?.processes ?? [])
    if (/^(server|agent)-/.test(state.name) && !readPinnedProgram(home, state.name))
      pinProgram(home, state.name, programOf(state, state.name));
  await replaceKeeper(thisProgram(), home, clusterName);
}

function programOf(state: ProcessState | undefined, name: string): PinnedProgram {
  const { command, flags, env } = readRunningProcess(state, name.replace(/-\d+$/, ''));
  const own = Object.entries(env).filter(([variable]) => /^TRIREME_|^(https?|no)_proxy$/i.test(variable));
  return { command, flags, env: Object.fromEntries(own) };
}
