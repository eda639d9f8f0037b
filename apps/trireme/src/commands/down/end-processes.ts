import { listProcesses } from '@trireme/adapter-node';
import type { Time } from '@trireme/ports';
import type { Home } from '../../local-cluster/home.ts';
import { endProcess } from '../../supervise/end-process.ts';
import { isRunning, startMarkOf } from '../../supervise/process-identity.ts';
import { readProcessTable } from '../../supervise/process-table.ts';
import { nestedProcessTables } from '../status/process-statuses.ts';

const graceMs = 10_000;

/** Ends a recorded process if it still runs. */
export async function end(
  time: Time,
  known: { readonly pid?: number; readonly startMark?: string },
  graceMs: number,
): Promise<void> {
  if (isRunning(known)) await endProcess(time, known.pid, known.startMark, graceMs);
}

/** Ends the processes that the keeper left behind, then those that servers and agents keep. */
export async function endProcesses(time: Time, home: Home): Promise<void> {
  const files = [home.daemonTable, ...nestedProcessTables(home)];
  for (const table of files.map(readProcessTable))
    await Promise.all((table?.processes ?? []).map((process) => end(time, process, graceMs)));
  await Promise.all(
    (await unlistedProcesses(home)).map((pid) => end(time, { pid, startMark: startMarkOf(pid) ?? '' }, graceMs)),
  );
}

const keptCommands = ['server', 'agent', 'controllers', 'proxy', 'http-proxy'];

/** Processes of the cluster that no table lists. A member's table is lost with its folder. */
async function unlistedProcesses(home: Home): Promise<readonly number[]> {
  if (process.platform !== 'linux') return [];
  const own = (argv: readonly string[]): boolean =>
    keptCommands.some((command) => argv.indexOf(command) > 0) &&
    argv.some((each, index) => isDirectoryFlag(argv[index - 1]) && `${each}/`.startsWith(`${home.directory}/`));
  return (await listProcesses()).filter(({ argv }) => own(argv)).map(({ pid }) => pid);
}

function isDirectoryFlag(flag: string | undefined): boolean {
  return flag === '--data-dir' || flag === '--directory';
}
