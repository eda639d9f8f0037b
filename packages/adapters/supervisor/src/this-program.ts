import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { programRoot } from './program-root.ts';

/** The command line that starts this program again; a subcommand and its flags follow `args`. */
export interface ProgramCommand {
  readonly node: string;
  readonly args: readonly string[];
}

const young = '--max-semi-space-size=';
const youngOfServer = `${young}64`;

/** The arguments that start a server. It needs a larger young generation than other processes: see tools/launch.sh. */
export function serverArgs({ args }: ProgramCommand): readonly string[] {
  return [...args.map((arg) => (arg.startsWith(young) ? youngOfServer : arg)), 'server'];
}

/** Changes with the options, and with each build or installation of the program. */
export function revisionOf({ args }: ProgramCommand, options: readonly string[]): string {
  return hash('sha256', [...options, statSync(args.at(-1) ?? '').ctimeMs].join(' ')).slice(0, 16);
}

/** Starts the same bundle on the same Node.js, with the memory limits of this process. The children of a server get a smaller young generation. */
export function thisProgram(): ProgramCommand {
  const limits = process.execArgv
    .filter((flag) => flag.startsWith('--max-'))
    .map((flag) => (flag === youngOfServer ? `${young}16` : flag));
  return { node: process.execPath, args: [...limits, process.argv[1] ?? join(programRoot(), 'dist/trireme.mjs')] };
}
