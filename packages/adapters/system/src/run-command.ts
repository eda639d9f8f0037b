import { spawn } from 'node:child_process';
import { CodedError } from '@trireme/base';

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  /** Without white space at its ends. */
  readonly stderr: string;
}

export interface CommandOptions {
  readonly stdin?: string | undefined;
  /** Default: `commandEnvironment()`. */
  readonly env?: NodeJS.ProcessEnv;
  /** The program is killed after this time, and `stderr` says so. Default 30 s; 0 for no limit. */
  readonly timeoutMs?: number | undefined;
}

// Debian installs ip, nft and runc in sbin, which a user's PATH may lack. Callers match messages, so they must be English.
export function commandEnvironment(): NodeJS.ProcessEnv {
  return {
    PATH: `${process.env.PATH ?? ''}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
    HOME: process.env.HOME ?? '/root',
    LC_ALL: 'C',
  };
}

/** Runs a program without a shell until it ends. The code is 127 for a missing program and 137 for a killed one. */
export function runCommand(
  command: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const { stdin = '', timeoutMs = 30_000, env = commandEnvironment() } = options;
  return new Promise((resolve) => {
    const child = spawn(command, args, { env, timeout: timeoutMs, killSignal: 'SIGKILL' });
    const out: Buffer[] = [];
    const err: Buffer[] = [];
    const textOf = (chunks: readonly Buffer[]): string => Buffer.concat(chunks).toString();
    child.stdout.on('data', (chunk: Buffer) => out.push(chunk));
    child.stderr.on('data', (chunk: Buffer) => err.push(chunk));
    child.on('error', (error) => resolve({ code: 127, stdout: '', stderr: error.message }));
    child.on('close', (code) => {
      const limit = code === null && child.killed ? `killed after its time limit of ${timeoutMs / 1000} s` : '';
      resolve({ code: code ?? 137, stdout: textOf(out), stderr: `${textOf(err).trim()}\n${limit}`.trim() });
    });
    // A program can end before it has read its input. Its code and stderr say why.
    child.stdin.on('error', () => undefined);
    child.stdin.end(stdin);
  });
}

/** Returns the output of a program. Throws 'command-failed' if its code is not 0. */
export async function mustRun(command: string, args: readonly string[], options: CommandOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await runCommand(command, args, options);
  if (code === 0) return stdout;
  throw new CodedError(
    'command-failed',
    `run '${[command, ...args].join(' ')}': it ended with ${code}${stderr && `: ${stderr}`}`,
  );
}
