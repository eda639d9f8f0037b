import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServicePart } from '@trireme/adapter-installation';
import { isRunning, type ProcessTable, readProcessTable, startMarkOf } from '@trireme/adapter-supervisor';
import { linkTarget, namesIn } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { PartPlace, Role } from '@trireme/upgrade-api';

export const subcommands: Readonly<Record<Role, ServicePart>> = { member: 'server', node: 'agent' };

/** The table in which a server or an agent of any release lists itself and its children. */
export function tableOf({ role, directory }: PartPlace): ProcessTable | undefined {
  return readProcessTable(join(directory, 'run', `${subcommands[role]}.json`));
}

/** The process of a part. A simulated node has no table, so it is found only if it is the machine's only agent. */
export function processOf(place: PartPlace): { readonly pid?: number; readonly startMark?: string } | undefined {
  const table = tableOf(place);
  if (table) return table.supervisor;
  const [pid, other] = namesIn('/proc')
    .map(Number)
    .filter((each) => each > 0 && runsAgent(each));
  return pid === undefined || other !== undefined ? undefined : { pid, startMark: startMarkOf(pid) ?? '' };
}

function runsAgent(pid: number): boolean {
  try {
    const line = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
    return /^\S*node .*trireme\.mjs agent /.test(line.replaceAll('\0', ' '));
  } catch {
    return false;
  }
}

/** How a server or an agent was started. */
export interface RunningProcess {
  /** The words before the subcommand. The last is the entry of the bundle. */
  readonly command: readonly string[];
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly workingDirectory: string;
  readonly cgroups: string;
}

export function readRunningProcess(
  known: { readonly pid?: number; readonly startMark?: string } | undefined,
  subcommand: string,
): RunningProcess {
  if (process.platform !== 'linux')
    throw new CodedError(
      'not-linux',
      'upgrade a running cluster: this needs Linux. Run ./trireme down, then ./trireme up of the new version',
    );
  if (!known || !isRunning(known))
    throw new CodedError('not-running', `find the process of the ${subcommand}: it does not run`);
  const read = (name: string): string => readFileSync(`/proc/${known.pid}/${name}`, 'utf8');
  const given = read('cmdline').replace(/\0+$/, '').split('\0');
  // A process that hides its token has one word with all arguments.
  const words = given.length === 1 ? (given[0] ?? '').split(' ') : given;
  const at = words.indexOf(subcommand);
  if (at < 2)
    throw new CodedError('not-running', `read the command of process ${known.pid}: it is no ${subcommand} of trireme`);
  const variables = read('environ')
    .split('\0')
    .flatMap((line) => (/^(\w+)=(.*)$/s.exec(line) ? [line] : []));
  return {
    command: words.slice(0, at),
    flags: words.slice(at + 1),
    env: Object.fromEntries(
      variables.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
    ),
    workingDirectory: linkTarget(`/proc/${known.pid}/cwd`),
    cgroups: read('cgroup'),
  };
}
