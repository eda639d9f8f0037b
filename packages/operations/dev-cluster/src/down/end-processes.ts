import { listProcesses } from '@trireme/adapter-node-os';
import {
  endProcess,
  isRunning,
  type ProcessState,
  readProcessTable,
  startMarkOf,
  writeProcessTable,
} from '@trireme/adapter-supervisor';
import type { Time } from '@trireme/ports';
import type { Home } from '../home.ts';
import { nestedProcessTables } from '../process-statuses.ts';

const graceMs = 10_000;

/** Ends a recorded process if it still runs. */
export async function end(
  time: Time,
  known: { readonly pid?: number; readonly startMark?: string },
  graceMs: number,
): Promise<void> {
  if (isRunning(known)) await endProcess(time, known.pid, known.startMark, graceMs);
}

/** Ends the remaining children of the daemon, then the children of servers and agents. */
export async function endProcesses(time: Time, home: Home): Promise<void> {
  const files = [home.daemonTable, ...nestedProcessTables(home)];
  for (const table of files.map(readProcessTable))
    await Promise.all((table?.processes ?? []).map((process) => end(time, process, graceMs)));
  await endCommands(time, home, ['server', 'agent', 'controllers', 'proxy', 'http-proxy']);
  // `status` tells a process that was stopped from one that died.
  const table = readProcessTable(home.daemonTable);
  const processes = table?.processes.map((each): ProcessState => ({ ...each, state: 'stopped' })) ?? [];
  if (table) writeProcessTable(home.daemonTable, { ...table, processes });
}

/** Ends the agents and their watchdogs, which kill pods when no agent reports. containerd and the proxies continue. */
export async function endAgents(time: Time, home: Home): Promise<void> {
  await endCommands(time, home, ['agent']);
  const kept = nestedProcessTables(home).flatMap((file) => readProcessTable(file)?.processes ?? []);
  await Promise.all(kept.filter(({ name }) => name === 'watchdog').map((each) => end(time, each, graceMs)));
}

/** Finds the processes by their command lines, because a table is lost with its directory. */
export async function endCommands(time: Time, home: Home, commands: readonly string[]): Promise<void> {
  if (process.platform !== 'linux') return;
  const own = (argv: readonly string[]): boolean =>
    commands.some((command) => argv.indexOf(command) > 0) &&
    argv.some((each, index) => isDirectoryFlag(argv[index - 1]) && `${each}/`.startsWith(`${home.directory}/`));
  const found = (await listProcesses()).filter(({ argv }) => own(argv));
  await Promise.all(found.map(({ pid }) => end(time, { pid, startMark: startMarkOf(pid) ?? '' }, graceMs)));
}

function isDirectoryFlag(flag: string | undefined): boolean {
  return flag === '--data-dir' || flag === '--directory';
}
