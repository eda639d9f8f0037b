import { execFile } from 'node:child_process';
import { setPriority } from 'node:os';
import type { Repository } from '@trireme/adapter-restic';
import { thisProgram } from '@trireme/adapter-supervisor';
import { CodedError } from '@trireme/base';
import type { Passphrase } from '@trireme/membership';

/** The hidden subcommand of `backup` that reads a job from its standard input, and prints the result as JSON. */
export const backupJobCommand = 'job';

/** Its result is the revision of the backup. */
export interface BackupJob {
  readonly dataDir: string;
  readonly clusterName: string;
  /** The URL of this very member. */
  readonly server: string;
  readonly file: string;
  readonly passphrase: Passphrase;
}

/** Its result is a `Rehearsed`. */
export interface RehearsalJob {
  readonly repository: Repository;
  readonly host: string;
  readonly passphrases: readonly string[];
  /** An empty directory, which the server removes afterwards. */
  readonly scratch: string;
}

const timeoutMs = 3_600_000;
const niceness = 10;

/** Encryption and verification take seconds of CPU and much memory, which the process that carries Raft must not spend. */
export function runInChild<Result>(job: BackupJob | RehearsalJob, signal: AbortSignal): Promise<Result> {
  const { node, args } = thisProgram();
  return new Promise<string>((resolve, reject) => {
    const child = execFile(
      node,
      [...args, 'backup', backupJobCommand],
      { signal, timeout: timeoutMs },
      (error, stdout, stderr) => {
        if (!error) return resolve(stdout);
        const reason =
          stderr.trim().replace(/^trireme: /, '') || `its process ended with ${error.signal ?? error.code}`;
        reject(new CodedError('backup-failed', reason));
      },
    );
    child.stdin?.on('error', () => undefined).end(JSON.stringify(job));
    child.once('spawn', () => {
      try {
        if (child.pid) setPriority(child.pid, niceness);
      } catch {
        // The server already has a lower priority, or the child has ended.
      }
    });
  }).then(JSON.parse);
}
