import type { RunOptions } from '@trireme/programs';
import { outputOf } from '../output-of.ts';
import { needPrograms, Unavailable } from '../trial.ts';

/** Runs a package manager. If it is missing or fails, `what` is unavailable: that is no fault of Trireme. */
export async function download(
  what: string,
  command: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  needPrograms(command);
  return await outputOf(command, args, options).catch((cause: unknown) => {
    throw new Unavailable(`cannot get ${what}`, { cause });
  });
}
