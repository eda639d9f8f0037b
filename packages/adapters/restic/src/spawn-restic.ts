import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { commandEnvironment } from '@trireme/adapter-system';

/** One run of the program. */
export interface ResticRun {
  readonly args: readonly string[];
  /** The repository, its password and its credentials. */
  readonly env: Readonly<Record<string, string>>;
  /** The words before 'restic' in the command. That program must replace itself by restic. */
  readonly launcher?: readonly string[] | undefined;
  readonly cwd?: string | undefined;
  /** A text, or the path of a file. */
  readonly input?: string | { readonly file: string } | undefined;
  /** The descriptor of an open file, or how many bytes to read and drop. Absent: the output is returned. */
  readonly output?: number | { readonly dropBytes: number } | undefined;
  readonly signal?: AbortSignal | undefined;
  /** After this time, the program is ended as by the signal. */
  readonly timeoutMs?: number | undefined;
}

export interface ResticResult {
  /** Null if a signal ended the program. */
  readonly code: number | null;
  readonly stdout: string;
  /** Only its end. */
  readonly stderr: string;
  /** The first error that is not about a file that has vanished. Such files are usual in a directory in use. */
  readonly fileError?: string | undefined;
  readonly isTimedOut?: boolean | undefined;
}

/** Resolves when the program has ended, also after the signal. Undefined if it is not installed. */
export type ResticRunner = (run: ResticRun) => Promise<ResticResult | undefined>;

const keptErrorLength = 4000;
/** For restic to remove its lock. */
const graceMs = 10_000;
const inherited = /^(https?_proxy|no_proxy|SSL_CERT_(FILE|DIR)|SSH_AUTH_SOCK|TMPDIR)$/i;

export const spawnRestic: ResticRunner = async (run) => {
  const { args, cwd, input = '', output } = run;
  const own = Object.entries(process.env).filter(([name]) => inherited.test(name));
  const env = { ...commandEnvironment(), ...Object.fromEntries(own), ...run.env };
  const stdin = typeof input === 'string' ? 'pipe' : openSync(input.file, 'r');
  try {
    const stdout = typeof output === 'number' ? output : 'pipe';
    const [program = '', ...words] = [...(run.launcher ?? []), 'restic', ...args];
    const child = spawn(program, words, { env, cwd, stdio: [stdin, stdout, 'pipe'] });
    if (typeof input === 'string') child.stdin?.on('error', () => undefined).end(input);
    return await resultOf(child, run);
  } finally {
    if (stdin !== 'pipe') closeSync(stdin);
  }
};

function resultOf(child: ChildProcess, { output, signal, timeoutMs }: ResticRun): Promise<ResticResult | undefined> {
  let [stdout, stderr, unfinishedLine] = ['', '', ''];
  let fileError: string | undefined;
  let bytesLeft = typeof output === 'object' ? output.dropBytes : undefined;
  let killer: NodeJS.Timeout | undefined;
  const stop = (): void => {
    if (killer) return;
    child.kill('SIGINT');
    killer = setTimeout(() => {
      child.kill('SIGKILL');
      // restic's own child, such as ssh, can keep the pipes open.
      for (const pipe of child.stdio) pipe?.destroy();
    }, graceMs);
  };
  if (bytesLeft === undefined) child.stdout?.setEncoding('utf8');
  child.stdout?.on('data', (piece: string | Buffer) => {
    if (bytesLeft === undefined) stdout += piece;
    else bytesLeft -= piece.length;
    if (bytesLeft !== undefined && bytesLeft <= 0) stop();
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-keptErrorLength);
    const lines = (unfinishedLine + text).split('\n');
    unfinishedLine = lines.pop() ?? '';
    fileError ??= lines.find(isFileError);
  });
  const timeout = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
  timeout?.addEventListener('abort', stop);
  if (signal?.aborted) stop();
  signal?.addEventListener('abort', stop);
  return new Promise<ResticResult | undefined>((resolve, reject) => {
    child.on('error', (error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? resolve(undefined) : reject(error)));
    child.once('close', (code) => {
      const hasReadEnough = bytesLeft !== undefined && bytesLeft <= 0;
      resolve({ code: hasReadEnough ? 0 : code, stdout, stderr, fileError, isTimedOut: timeout?.aborted });
    });
  }).finally(() => {
    clearTimeout(killer);
    for (const each of [signal, timeout]) each?.removeEventListener('abort', stop);
  });
}

export function isFileError(line: string): boolean {
  return line.startsWith('error: ') && !line.includes('no such file or directory');
}
