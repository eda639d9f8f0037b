import { parseArgs } from 'node:util';
import type { ResticResult, ResticRun, ResticRunner } from '@trireme/adapter-restic';
import { invariant, minuteMs, utf8 } from '@trireme/base';
import { sleep } from '@trireme/ports';
import { type Backup, never, type Process } from './machine.ts';

/** A snapshot as it really is, whatever its tags say. */
export interface StoredSnapshot {
  readonly listed: { readonly id: string; readonly time: string; readonly hostname: string; readonly tags: string[] };
  readonly backup?: Backup | undefined;
  readonly directory?: {
    readonly name: string;
    readonly files: ReadonlyMap<string, string>;
    readonly isWhole: boolean;
    /** Its node has come to the end of the copy, so users may count on it. */
    isFinished: boolean;
  };
}

export interface Lock {
  readonly owner: Process;
  readonly isExclusive: boolean;
  readonly takenAtMs: number;
}

export interface StoredRepository {
  readonly id: string;
  readonly passwords: string[];
  readonly locks: Set<Lock>;
  snapshots: readonly StoredSnapshot[];
  /** The highest revision of all backups that it has ever had. */
  savedRevision: number;
}

/** The place of the repository, such as a NAS. */
export interface Storage {
  repository: StoredRepository | undefined;
  /** Its disk is not mounted: the place looks empty, and `repository` is hidden. */
  isUnmounted: boolean;
  isUnreachable: boolean;
  /** The start of the last outage. Tells two apart, if the repository was back between two looks. */
  awaySinceMs?: number;
  /** Numbers the ids. */
  made: number;
  /** The backups that `dump` has written, by file descriptor. */
  readonly downloads: Map<number, Backup>;
  /** Called before a repository is created. */
  onInit(): void;
}

const staleMs = 30 * minuteMs;
const flag = { type: 'boolean' } as const;
const text = { type: 'string' } as const;
const options = {
  'cache-dir': text,
  'stdin-filename': text,
  host: text,
  target: text,
  tag: { ...text, multiple: true },
  stdin: flag,
} as const;

const done = (stdout: unknown = ''): ResticResult => ({
  code: 0,
  stdout: typeof stdout === 'string' ? stdout : JSON.stringify(stdout),
  stderr: '',
});
const failed = (stderr: string): ResticResult => ({ code: 1, stdout: '', stderr });
const nextId = (storage: Storage): string =>
  String(++storage.made)
    .padStart(8, '0')
    .padEnd(16, 'a');

/** One run of the program. */
interface Call extends ResticRun {
  readonly storage: Storage;
  readonly repository: StoredRepository;
  readonly process: Process;
  readonly words: readonly string[];
  readonly flags: Readonly<Partial<Record<keyof typeof options, unknown>>>;
}

/** Stands in for the program restic as one process starts it, with restic's locks, exit codes and error texts. */
export function resticOn(storage: Storage, process: Process): ResticRunner {
  return async (run) => {
    if (!process.isAlive()) return never();
    const { positionals, values: flags } = parseArgs({ args: [...run.args], options, strict: false });
    const [command, ...words] = positionals;
    if (command === 'version') return done('restic 0.17.3 compiled with go1.23');
    const { repository } = storage;
    const password = run.env.RESTIC_PASSWORD ?? '';
    if (storage.isUnreachable) {
      await sleep(process.time, minuteMs);
      return failed('Fatal: unable to open repository: connection timed out');
    }
    if (command === 'init') return init(storage, password);
    if (!repository || storage.isUnmounted)
      return failed('Fatal: unable to open config file\nIs there a repository at the following location?');
    if (!repository.passwords.includes(password)) return failed('Fatal: wrong password or no key found');
    return perform(command, { ...run, storage, repository, process, words, flags });
  };
}

function init(storage: Storage, password: string): ResticResult {
  if (storage.repository && !storage.isUnmounted) return failed('Fatal: config file already exists');
  storage.onInit();
  storage.repository = {
    id: nextId(storage),
    passwords: [password],
    locks: new Set(),
    snapshots: [],
    savedRevision: 0,
  };
  return done();
}

async function perform(command: string | undefined, call: Call): Promise<ResticResult> {
  const { repository, words, flags } = call;
  switch (`${command}${command === 'key' || command === 'cat' ? ` ${words[0]}` : ''}`) {
    case 'cat config':
      return done({ id: repository.id });
    case 'snapshots':
      return done(
        repository.snapshots
          .map(({ listed }) => listed)
          .filter((each) => each.hostname === (flags.host ?? each.hostname)),
      );
    case 'key add':
      return locked(call, false, () => void repository.passwords.push(String(call.input).trim()));
    case 'backup':
      return backUp(call);
    case 'forget':
      return locked(call, true, () => {
        repository.snapshots = repository.snapshots.filter(({ listed }) => !words.includes(listed.id));
      });
    // The adapter reads locks only to compare them with the processes of the real machine.
    case 'list':
      return done();
    case 'unlock':
      for (const lock of repository.locks) if (isDead(lock, call.process)) repository.locks.delete(lock);
      return done();
    default:
      invariant(command === 'dump' || command === 'restore', `the simulated restic lacks: ${call.args.join(' ')}`);
      return read(call);
  }
}

/** restic knows that of a process on its own machine, or once a lock has not been renewed for long. */
function isDead({ owner, takenAtMs }: Lock, { machine, time }: Process): boolean {
  return !owner.isAlive() && (owner.machine === machine || time.monotonic() - takenAtMs > staleMs);
}

/** The work takes effect at its end. A process that ends before that leaves its lock. */
async function locked(call: Call, isExclusive: boolean, work: () => ResticResult | undefined): Promise<ResticResult> {
  const { storage, repository, process } = call;
  const other = [...repository.locks].find((lock) => isExclusive || lock.isExclusive);
  if (other)
    return failed(`unable to create lock in backend: repository is already locked on ${other.owner.machine.name}`);
  const lock = { owner: process, isExclusive, takenAtMs: process.time.monotonic() };
  repository.locks.add(lock);
  await sleep(process.time, 1000 + 15_000 * process.random.float(), call.signal);
  repository.locks.delete(lock);
  if (call.signal?.aborted) return { code: null, stdout: '', stderr: '' };
  if (storage.repository !== repository || storage.isUnmounted || storage.isUnreachable)
    return failed('Fatal: unable to save to the repository');
  return work() ?? done();
}

async function backUp(call: Call): Promise<ResticResult> {
  const { storage, repository, process, flags, input, cwd, words } = call;
  const { disk } = process.machine;
  const time = new Date(process.time.now()).toISOString();
  const add = (content: Omit<StoredSnapshot, 'listed'>): undefined => {
    const listed = { id: nextId(storage), time, hostname: String(flags.host), tags: (flags.tag ?? []) as string[] };
    repository.snapshots = [...repository.snapshots, { listed, ...content }];
    repository.savedRevision = Math.max(repository.savedRevision, content.backup?.revision ?? 0);
  };
  if (flags.stdin) {
    const backup = typeof input === 'object' ? disk.backups.get(Number(input.file)) : undefined;
    return locked(call, false, () => {
      const isOfReceipt = ({ directory }: StoredSnapshot) => flags['stdin-filename'] === `${directory?.name}.receipt`;
      const { directory } = repository.snapshots.findLast(isOfReceipt) ?? {};
      if (directory) directory.isFinished = true;
      return add({ backup });
    });
  }
  const [name = ''] = words;
  const path = `${cwd}/${name}`;
  if (!(await disk.files.stat(path))) return failed('Fatal: all source directories/files do not exist');
  const names = await disk.files.list(path);
  const readable = names.filter((each) => each !== disk.unreadableFile);
  const files = new Map(readable.map((each) => [each, disk.files.text(`${path}/${each}`) ?? '']));
  const isWhole = readable.length === names.length;
  return locked(call, false, () => {
    add({ directory: { name, files, isWhole, isFinished: false } });
    const stdout = `processed ${files.size} files, ${[...files.values()].join('').length} B in 0:01`;
    const fileError = `error: read ${path}/${disk.unreadableFile}: input/output error`;
    return isWhole ? done(stdout) : { code: 3, stdout, stderr: fileError, fileError };
  });
}

async function read({ storage, repository, process, words: [id], flags, output }: Call): Promise<ResticResult> {
  const found = repository.snapshots.find(({ listed }) => listed.id === id);
  if (!found) return failed(`Fatal: no matching ID found for prefix "${id}"`);
  await sleep(process.time, 15_000 * process.random.float());
  const { backup, directory } = found;
  if (backup && typeof output === 'number') storage.downloads.set(output, backup);
  if (!directory || flags.target === undefined) return done();
  const { files } = process.machine.disk;
  const path = `${flags.target}/${directory.name}`;
  await files.makeDirectory(path);
  for (const [name, content] of directory.files) await files.writeFile(`${path}/${name}`, utf8(content));
  return done();
}
