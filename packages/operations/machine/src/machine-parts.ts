import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { commandOfUnit, installationPaths, type ServicePart, serviceFiles } from '@trireme/adapter-installation';
import { isRunning, readProcessTable } from '@trireme/adapter-supervisor';
import { linkTarget, pathsIn } from '@trireme/adapter-system';
import { readNodeIdentity } from '@trireme/agent';
import { memberProcessTable, readMemberRecord } from '@trireme/membership/node';

/** A part that runs without `setup`: as a unit of `service install`, or started by hand. */
export interface EarlierStart {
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

export function findEarlierStart(part: ServicePart, dataDir: string): EarlierStart | undefined {
  const { unit } = serviceFiles(part);
  if (existsSync(unit)) {
    const command = commandOfUnit(readFileSync(unit, 'utf8'));
    return command[0] === installationPaths().serviceCommand
      ? undefined
      : { flags: flagsAfter(part, command), directory: '/' };
  }
  const process = processTables(part, dataDir)
    .map((file) => readProcessTable(file)?.supervisor)
    .find((each) => each && isRunning(each));
  if (!process) return undefined;
  const words = readFileSync(`/proc/${process.pid}/cmdline`, 'utf8').replace(/\0+$/, '').split('\0');
  // A process that hides its token shows all arguments as one.
  const command = words.length > 1 ? words : words.join().split(' ');
  return { flags: flagsAfter(part, command), directory: linkTarget(`/proc/${process.pid}/cwd`), process };
}

/** The name of the only node in the directory. */
export function onlyNodeName(dataDir: string): string | undefined {
  const [first, ...others] = joinedNodes(dataDir);
  return first && others.length === 0 ? basename(first) : undefined;
}

function flagsAfter(part: ServicePart, command: readonly string[]): readonly string[] {
  return command.slice(command.indexOf(part) + 1);
}
