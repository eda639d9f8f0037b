import { readFileSync } from 'node:fs';
import { endProcess, isRunning, type ProcessState, readProcessTable } from '@trireme/adapter-supervisor';
import type { Time } from '@trireme/ports';
import type { Keeper, PinnedProgram } from '@trireme/target';
import type { Launcher } from './launcher.ts';
import { readRunningProcess } from './running-process.ts';

const graceMs = 30_000;
/** A keeper starts a process again at once, so it gets one that does nothing. */
const placeholder: PinnedProgram = { command: ['sh', '-c', 'exec sleep 600'] };

export function createKeeperLauncher(time: Time, keeper: Keeper, root: string, name: string): Launcher<PinnedProgram> {
  const stateNow = () => readProcessTable(keeper.processTable)?.processes.find((each) => each.name === name);
  const end = async (): Promise<void> => {
    const state = stateNow();
    if (state && isRunning(state)) await endProcess(time, state.pid, state.startMark, graceMs);
  };
  let restartsAtStart = 0;
  return {
    root,
    async describe(release) {
      const running = programOf(stateNow(), name);
      return {
        entry: running.command.at(-1) ?? '',
        back: keeper.pinned(name) ?? running,
        forth: { command: [release.command] },
      };
    },
    nodeJsFile: () => process.execPath,
    programs: () =>
      (readProcessTable(keeper.processTable)?.processes ?? []).flatMap(
        (each) => keeper.pinned(each.name)?.command ?? [],
      ),
    async stop() {
      keeper.pin(name, placeholder);
      await end();
    },
    async start(program) {
      keeper.pin(name, program);
      await end();
      restartsAtStart = (stateNow()?.restarts ?? 0) + 1;
    },
    crashes: () => (stateNow()?.restarts ?? 0) - restartsAtStart,
    lastLogLines: () =>
      readFileSync(stateNow()?.logFile ?? keeper.log, 'utf8')
        .trimEnd()
        .split('\n')
        .slice(-30),
  };
}

/** Gives the cluster a keeper of this program, which starts each process as before until its own step. */
export async function takeOverKeeper(keeper: Keeper): Promise<void> {
  for (const state of readProcessTable(keeper.processTable)?.processes ?? [])
    if (/^(server|agent)-/.test(state.name) && !keeper.pinned(state.name))
      keeper.pin(state.name, programOf(state, state.name));
  await keeper.replace();
}

function programOf(state: ProcessState | undefined, name: string): PinnedProgram {
  const { command, flags, env } = readRunningProcess(state, name.replace(/-\d+$/, ''));
  const own = Object.entries(env).filter(([variable]) => /^TRIREME_|^(https?|no)_proxy$/i.test(variable));
  return { command, flags, env: Object.fromEntries(own) };
}
