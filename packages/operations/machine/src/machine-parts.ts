import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandOfUnit, type ServicePart, serviceFiles } from '@trireme/adapter-installation';
import { isRunning, readProcessTable } from '@trireme/adapter-supervisor';
import { linkTarget, pathsIn } from '@trireme/adapter-system';
import { readNodeIdentity } from '@trireme/agent';
import { memberProcessTable, readMemberRecord } from '@trireme/membership/node';

/** How a part is started now: by a unit, or by hand. A unit of `setup` has no flags but that of its token. */
export interface EarlierStart {
  /** The last word before the part's name: a bundle, or the script that starts one. */
  readonly program: string;
  readonly flags: readonly string[];
  /** Its working directory. */
  readonly directory: string;
  /** Only if it was started by hand. */
  readonly process?: { readonly pid: number; readonly startMark: string };
}

/** The directories of the nodes that have joined from an agent's data directory. */
function joinedNodes(dataDir: string): readonly string[] {
  return pathsIn(join(dataDir, 'nodes')).filter((directory) => readNodeIdentity(directory));
}

/** The part whose data the directory has. */
export function partIn(dataDir: string): ServicePart | undefined {
  if (readMemberRecord(dataDir)) return 'server';
  return joinedNodes(dataDir).length > 0 ? 'agent' : undefined;
}

/** The tables in which the part's process records itself and its children. */
export function processTables(part: ServicePart, dataDir: string): readonly string[] {
  if (part === 'server') return [memberProcessTable(dataDir)];
  return pathsIn(join(dataDir, 'nodes')).map((directory) => join(directory, 'run/agent.json'));
}

export function findEarlierStart(part: ServicePart, dataDir: string, root = '/'): EarlierStart | undefined {
  const { unit } = serviceFiles(part, root);
  if (existsSync(unit)) {
    const text = readFileSync(unit, 'utf8');
    const directory = /^WorkingDirectory=-?(.+)$/m.exec(text)?.[1]?.replaceAll('%%', '%') ?? '/';
    return { ...splitAt(part, commandOfUnit(text)), directory };
  }
  const process = processTables(part, dataDir)
    .map((file) => readProcessTable(file)?.supervisor)
    .find((each) => each && isRunning(each));
  if (!process) return undefined;
  const words = readFileSync(`/proc/${process.pid}/cmdline`, 'utf8').replace(/\0+$/, '').split('\0');
  // A process that hides its token shows all arguments as one.
  const command = words.length > 1 ? words : words.join().split(' ');
  return { ...splitAt(part, command), directory: linkTarget(`/proc/${process.pid}/cwd`), process };
}

function splitAt(part: ServicePart, command: readonly string[]): Pick<EarlierStart, 'program' | 'flags'> {
  const at = command.indexOf(part);
  return { program: command[at - 1] ?? '', flags: command.slice(at + 1) };
}
