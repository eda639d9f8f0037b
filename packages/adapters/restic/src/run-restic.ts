import { spawn } from 'node:child_process';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { type Repository, requireCredentials } from './repository.ts';

export interface ResticOptions {
  /** Absent: no cache. */
  readonly cacheDirectory?: string | undefined;
  /** Ends the program, which then removes its lock. */
  readonly signal?: AbortSignal | undefined;
}

export interface ResticCall {
  /** Continues 'cannot ...'. */
  readonly what: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  /** A text, or the descriptor of an open file. */
  readonly input?: string | number;
  /** The descriptor of an open file. Absent: the output is returned. */
  readonly output?: number;
  readonly timeoutMs?: number;
}

/** `backup` has saved a snapshot, but could not read all files. */
const incomplete = 3;
const keptErrorLength = 4000;
const inherited = /^(https?_proxy|no_proxy|SSL_CERT_(FILE|DIR)|SSH_AUTH_SOCK|TMPDIR)$/i;

/** Throws 'no-restic', 'wrong-password', 'no-repository' or 'restic-failed'. */
export function runRestic(repository: Repository, options: ResticOptions, call: ResticCall): Promise<string> {
  requireCredentials(repository);
  const { url, password, credentials } = repository;
  const { cacheDirectory, signal } = options;
  const { what, args, cwd, input = '', output, timeoutMs } = call;
  const env = {
    ...commandEnvironment(),
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inherited.test(name))),
    ...credentials,
    RESTIC_REPOSITORY: url,
    RESTIC_PASSWORD: password,
  };
  const cache = cacheDirectory === undefined ? ['--no-cache'] : ['--cache-dir', cacheDirectory];
  return new Promise((resolve, reject) => {
    const child = spawn('restic', ['--quiet', ...cache, ...args], {
      env,
      cwd,
      signal,
      timeout: timeoutMs,
      killSignal: 'SIGINT',
      stdio: [typeof input === 'number' ? input : 'pipe', output ?? 'pipe', 'pipe'],
    });
    let [stdout, stderr] = ['', ''];
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-keptErrorLength);
    });
    if (typeof input === 'string') child.stdin?.on('error', () => undefined).end(input);
    child.once('error', (cause: NodeJS.ErrnoException) => {
      const missing = `${what} ${url}: the program restic is missing. Install it: apt-get install restic`;
      reject(cause.code === 'ENOENT' ? new CodedError('no-restic', missing) : cause);
    });
    child.once('close', (code) => {
      if (code === 0 || (code === incomplete && args[0] === 'backup' && !hasUnreadableFile(stderr))) resolve(stdout);
      else reject(failure(`${what} ${url}`, child.killed ? `${stderr}\nno answer in time` : stderr));
    });
  });
}

/** Files that vanish are usual in a directory in use. Any other file that is left out makes the snapshot incomplete. */
export function hasUnreadableFile(stderr: string): boolean {
  return stderr.split('\n').some((line) => line.startsWith('error: ') && !line.includes('no such file or directory'));
}

function failure(what: string, stderr: string): CodedError {
  if (stderr.includes('wrong password')) return new CodedError('wrong-password', `${what}: the passphrase is wrong`);
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const question = lines.findIndex((line) => line.startsWith('Is there a repository'));
  const reason = (question < 0 ? lines : lines.slice(0, question)).slice(-3).join('; ');
  return new CodedError(question < 0 ? 'restic-failed' : 'no-repository', `${what}: restic: ${reason}`);
}
