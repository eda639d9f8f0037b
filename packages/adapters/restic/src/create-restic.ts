import { randomBytes } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { CodedError, hasCode, hourMs } from '@trireme/base';
import { removeDeadLocks } from './dead-locks.ts';
import type { Repository } from './repository.ts';
import { type ResticCall, type ResticOptions, runRestic } from './run-restic.ts';
import {
  flagsOf,
  type Labels,
  type ListedSnapshot,
  ownTags,
  receiptsToForget,
  type Snapshot,
  snapshotsOf,
} from './snapshots.ts';

/**
 * Each method runs the program, and throws as `runRestic`, or 'other-repository' or 'read-only'. One that meets a lock removes the dead
 * locks and tries again.
 */
export interface Restic {
  /** The id of the repository, if it exists and the password opens it. */
  identify(): Promise<string>;
  /** Two machines must not do this at the same time: each would write its own key. */
  create(): Promise<void>;
  addPassword(password: string): Promise<void>;
  /** Does nothing if `password` does not open the repository. Fails while others save. */
  removePassword(password: string): Promise<void>;
  /** How many passwords open the repository. */
  countPasswords(): Promise<number>;
  saveFile(file: string, labels: Labels, sizeBytes: number): Promise<void>;
  /**
   * With the directory's own name, owner and mode. Stays on its file system. The snapshot counts as whole only if all files were read
   * and `confirm`, which runs after that, has resolved. A `launcher` starts restic with mounts of its own in the directory, which are all saved.
   */
  saveDirectory(
    directory: string,
    labels: Labels,
    confirm?: () => Promise<{ readonly isMixed: boolean } | undefined>,
    launcher?: readonly string[],
  ): Promise<void>;
  /** The whole ones, the oldest first. */
  snapshots(host?: string, options?: { readonly withIncomplete?: boolean }): Promise<readonly Snapshot[]>;
  /** For a snapshot without `sizeBytes`. Reads all of its directories. */
  sizeOf(id: string): Promise<number>;
  /** Writes the file of a snapshot of `saveFile`. */
  restoreFile(id: string, target: FileHandle): Promise<void>;
  /** Creates the directory of a snapshot of `saveDirectory` inside `parent`. */
  restoreDirectory(id: string, parent: string): Promise<void>;
  /** Reads the first bytes of a snapshot's files, and throws if they are missing or damaged. */
  readSample(id: string, bytes: number): Promise<void>;
  /** Deletes these snapshots of a host, and frees their space. Fails while others save. */
  forget(host: string, ids: readonly string[]): Promise<void>;
}

const fileName = 'backup.tar.age';
/** restic retries for many minutes when the storage does not answer. */
const shortCallMs = 60_000;
const longCallMs = 6 * hourMs;
/** Versions as `minorVersion` gives them. */
const versions = { oldest: 14, sparse: 15 };
/** Keeps a command line short. The next call forgets the rest. */
const mostIds = 2000;

export function createRestic(repository: Repository, options: ResticOptions = {}): Restic {
  const { version, identify, read, write } = createCalls(repository, options);
  const short = (what: string, ...args: readonly string[]): ResticCall => ({ what, args, timeoutMs: shortCallMs });
  const list = async (host: string | undefined): Promise<readonly ListedSnapshot[]> =>
    JSON.parse(await read(short('list', 'snapshots', '--json', '--no-lock', ...(host ? ['--host', host] : [])))) ?? [];
  const saveInput = (name: string, labels: Labels, input: ResticCall['input']): Promise<string> => {
    const args = ['backup', '--stdin', '--stdin-filename', name, ...flagsOf(labels)];
    return write({ what: 'copy to', args, input, timeoutMs: longCallMs });
  };
  const keysOf = async (password: string): Promise<readonly { readonly id: string; readonly current: boolean }[]> =>
    JSON.parse(
      await runRestic({ ...repository, password }, options, short('open', 'key', 'list', '--json', '--no-lock')),
    );
  return {
    identify,
    async create() {
      await version();
      await runRestic(repository, options, short('create', 'init'));
    },
    addPassword: async (password) =>
      void (await write({ ...short('add a key to', 'key', 'add'), input: `${password}\n` })),
    async removePassword(password) {
      // Two servers may each have added it, and restic names only the first key that fits.
      for (let left = (await keysOf(repository.password)).length; left > 0; left--) {
        const keys = await keysOf(password).catch((error: unknown) =>
          hasCode(error, 'wrong-password') ? [] : Promise.reject(error),
        );
        const key = keys.find(({ current }) => current);
        if (!key) return;
        await write(short('remove a key from', 'key', 'remove', key.id));
      }
    },
    countPasswords: async () => (await keysOf(repository.password)).length,
    saveFile: async (file, { host, tags }, sizeBytes) =>
      void (await saveInput(fileName, { host, tags: { ...tags, [ownTags.bytes]: String(sizeBytes) } }, { file })),
    async saveDirectory(directory, { host, tags }, confirm, launcher) {
      const [name, receipt] = [basename(directory), randomBytes(8).toString('hex')];
      const flags = flagsOf({ host, tags: { ...tags, [ownTags.needs]: receipt } });
      // With --json, errors would be JSON too, in which restic 0.14 leaves out their text.
      const args = ['backup', '--quiet=false', ...(launcher ? [] : ['--one-file-system']), ...flags, '--', name];
      const bytes = processedBytes(await write({ what: 'copy to', args, cwd: dirname(directory), launcher }));
      const { isMixed } = (await confirm?.()) ?? {};
      const own = {
        [ownTags.receipt]: receipt,
        ...(bytes !== undefined && { [ownTags.bytes]: String(bytes) }),
        ...(isMixed && { [ownTags.mixed]: 'true' }),
      };
      // Named after the directory, so that a person's `restic forget`, which groups by path, keeps both alike.
      await saveInput(`${name}.receipt`, { host, tags: own }, 'The snapshot that needs this receipt is whole.\n');
    },
    snapshots: async (host, { withIncomplete = false } = {}) =>
      snapshotsOf(await list(host)).filter(({ isIncomplete }) => withIncomplete || !isIncomplete),
    sizeOf: async (id) => JSON.parse(await read(short('measure in', 'stats', '--json', '--no-lock', id))).total_size,
    async restoreFile(id, target) {
      await read({ what: 'copy from', args: ['dump', '--no-lock', id, `/${fileName}`], output: target.fd });
    },
    async restoreDirectory(id, parent) {
      const sparse = (await version()) >= versions.sparse ? ['--sparse'] : [];
      await read({ what: 'copy from', args: ['restore', '--no-lock', '--verify', ...sparse, '--target', parent, id] });
    },
    async readSample(id, dropBytes) {
      await read({ what: 'read from', args: ['dump', '--no-lock', id, '/'], output: { dropBytes } });
    },
    async forget(host, ids) {
      const some = ids.slice(0, mostIds);
      const all = [...some, ...receiptsToForget(await list(host), some, Date.now()).slice(0, mostIds)];
      if (all.length > 0) await write({ what: 'prune', args: ['forget', '--prune', ...all], timeoutMs: longCallMs });
    },
  };
}

/** Runs restic after the checks of its version and of the repository's id, each of which passes only once. */
function createCalls(repository: Repository, options: ResticOptions) {
  const { url, id, readOnly } = repository;
  const run = (call: ResticCall): Promise<string> => runRestic(repository, options, call);
  const ask = (what: string, args: readonly string[]): Promise<string> => run({ what, args, timeoutMs: shortCallMs });
  let minor: number | undefined;
  let isIdentified = id === undefined;
  const version = async (): Promise<number> => {
    minor ??= minorVersion(url, await ask('open', ['version']));
    return minor;
  };
  const identify = async (): Promise<string> => {
    await version();
    const found = (JSON.parse(await ask('open', ['cat', 'config', '--no-lock'])) as { readonly id: string }).id;
    if (id !== undefined && found !== id)
      throw new CodedError(
        'other-repository',
        `open ${url}: it is the repository ${found.slice(0, 8)}, and that of the cluster is ${id.slice(0, 8)}`,
      );
    isIdentified = true;
    return found;
  };
  const read = async (call: ResticCall): Promise<string> => {
    await (isIdentified ? version() : identify());
    return run(call);
  };
  const write = async (call: ResticCall): Promise<string> => {
    if (readOnly !== undefined) throw new CodedError('read-only', `${call.what} ${url}: ${readOnly}`);
    return read(call).catch(async (error: unknown) => {
      if (!hasCode(error, 'locked')) throw error;
      await removeDeadLocks((args) => ask('unlock', args));
      return run(call);
    });
  };
  return { version, identify, read, write };
}

/** 14 for restic 0.14, and 100 for 1.0. Throws 'no-restic' if it is too old. */
function minorVersion(url: string, text: string): number {
  const [, major, minor] = /^restic (\d+)\.(\d+)/.exec(text) ?? [];
  const version = Number(major) * 100 + Number(minor);
  if (version >= versions.oldest) return version;
  throw new CodedError(
    'no-restic',
    `open ${url}: this machine has ${text.split(' compiled')[0]?.trim()}, and 0.${versions.oldest} or newer is needed. Install a newer one from https://restic.net`,
  );
}

/** From the line 'processed 2 files, 1.500 MiB in 0:01', so exact to a thousandth of its unit. */
function processedBytes(output: string): number | undefined {
  const [, amount, unit = ''] = /^processed \d+ files, ([\d.]+) (\w+) in /m.exec(output) ?? [];
  const power = ['B', 'KiB', 'MiB', 'GiB', 'TiB'].indexOf(unit);
  return power < 0 ? undefined : Math.round(Number(amount) * 1024 ** power);
}
