import { CodedError, rethrowWithout } from '@trireme/base';
import { type Repository, requireCredentials } from './repository.ts';
import { type ResticResult, type ResticRun, type ResticRunner, spawnRestic } from './spawn-restic.ts';

export interface ResticOptions {
  /** Absent: no cache. */
  readonly cacheDirectory?: string | undefined;
  /** Ends the program, which then removes its lock. The call throws 'cancelled' once the program has ended. */
  readonly signal?: AbortSignal | undefined;
  /** Default: starts the program. */
  readonly run?: ResticRunner | undefined;
}

export interface ResticCall extends Omit<ResticRun, 'env' | 'signal'> {
  /** Continues 'cannot ...'. */
  readonly what: string;
}

/** `backup` has saved a snapshot, but could not read all files. */
const incomplete = 3;

/** Throws 'no-restic', 'cancelled', 'wrong-password', 'no-repository', 'locked', 'incomplete-copy' or 'restic-failed'. */
export function runRestic(repository: Repository, options: ResticOptions, call: ResticCall): Promise<string> {
  // The answers of a storage quote credentials, and these errors go to events and to `status`.
  const secrets = Object.entries(repository.credentials).flatMap(([name, value]) =>
    secretName.test(name) ? value : [],
  );
  return runOnce(repository, options, call).catch(rethrowWithout([repository.password, ...secrets]));
}

/** Other variables name regions, endpoints and files, which an error must show. */
const secretName = /(SECRET|PASS|TOKEN|KEY|SAS)(?!.*_FILE$)/i;

async function runOnce(repository: Repository, options: ResticOptions, call: ResticCall): Promise<string> {
  requireCredentials(repository);
  const { url, password, credentials } = repository;
  const { cacheDirectory, signal, run = spawnRestic } = options;
  const { what: action, ...rest } = call;
  const what = `${action} ${url}`;
  const cache = cacheDirectory === undefined ? ['--no-cache'] : ['--cache-dir', cacheDirectory];
  const result = await run({
    ...rest,
    args: ['--quiet', ...cache, ...call.args],
    env: { ...credentials, RESTIC_REPOSITORY: url, RESTIC_PASSWORD: password },
    signal,
  });
  if (signal?.aborted) throw new CodedError('cancelled', `${what}: it was cancelled`);
  if (!result)
    throw new CodedError('no-restic', `${what}: the program restic is missing. Install it: apt-get install restic`);
  if (result.isTimedOut) throw failure(what, `${result.stderr}\nno answer in time`);
  if (result.code === incomplete && call.args[0] === 'backup') requireWhole(what, result);
  else if (result.code !== 0) throw failure(what, result.stderr);
  return result.stdout;
}

/** Only files that have vanished may be left out. */
function requireWhole(what: string, { stderr, fileError }: ResticResult): void {
  if (fileError === undefined && stderr.includes('no such file or directory')) return;
  const cause = fileError?.replace(/^error: /, '') ?? lastLines(stderr.split('\n'));
  throw new CodedError('incomplete-copy', `${what}: the copy is incomplete, and does not count: ${cause}`);
}

function failure(what: string, stderr: string): CodedError {
  if (stderr.includes('wrong password')) return new CodedError('wrong-password', `${what}: the passphrase is wrong`);
  const holder = /repository is already locked (.*)/.exec(stderr)?.[1];
  if (holder !== undefined)
    return new CodedError(
      'locked',
      `${what}: it is locked ${holder}. The lock of a machine that has died ends after 30 minutes. If no restic runs anywhere, end it now: restic unlock --remove-all`,
    );
  const lines = stderr.split('\n');
  const question = lines.findIndex((line) => line.startsWith('Is there a repository'));
  const reason = lastLines(question < 0 ? lines : lines.slice(0, question));
  return new CodedError(question < 0 ? 'restic-failed' : 'no-repository', `${what}: restic: ${reason}`);
}

function lastLines(lines: readonly string[]): string {
  return lines
    .filter((line) => line.trim() !== '')
    .slice(-3)
    .join('; ');
}
