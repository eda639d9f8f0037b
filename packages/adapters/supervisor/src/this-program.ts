import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { programRoot } from './program-root.ts';

/** The command line that starts this program again; a subcommand and its flags follow `args`. */
export interface ProgramCommand {
  readonly node: string;
  readonly args: readonly string[];
}

/** The arguments that start a server. It needs a larger young generation than other processes: see tools/launch.sh. */
export function serverArgs({ args }: ProgramCommand): readonly string[] {
  const young = '--max-semi-space-size=';
  return [...args.map((arg) => (arg.startsWith(young) ? `${young}64` : arg)), 'server'];
}

/** Changes with the options, and with each build or installation of the program. */
export function revisionOf({ args }: ProgramCommand, options: readonly string[]): string {
  return hash('sha256', [...options, statSync(args.at(-1) ?? '').ctimeMs].join(' ')).slice(0, 16);
}

/** Starts the same bundle on the same Node.js, with the memory limits of this process. */
export function thisProgram(): ProgramCommand {
  const limits = process.execArgv.filter((flag) => flag.startsWith('--max-'));
  return { node: process.execPath, args: [...limits, process.argv[1] ?? join(programRoot(), 'dist/trireme.mjs')] };
}
