import { basename } from 'node:path';
import { type RunOptions, run } from '@trireme/programs';

/** Runs a program and returns its standard output. Throws if it fails, or after 15 minutes. */
export async function outputOf(command: string, args: readonly string[], options: RunOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await run(command, args, { timeoutMs: 900_000, ...options });
  if (code === 0) return stdout;
  const end = code === null ? 'was killed' : `ended with ${code}`;
  throw new Error(`${basename(command)} ${args.join(' ')} ${end}:\n${stderr.slice(-4000)}${stdout.slice(-4000)}`);
}
