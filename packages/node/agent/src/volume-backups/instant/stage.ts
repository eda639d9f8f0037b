import { constants, existsSync } from 'node:fs';
import { copyFile, mkdir, stat, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { removeRecursively } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { Time } from '@trireme/ports';
import { type Entry, isUnchanged, type Listing, planStage, type Staged, stagedAfter } from './plan-stage.ts';
import { cleanPages, findQuietParts, hasChanged, listTree, type QuietParts } from './read-tree.ts';
import { runScript, type ScriptPlace } from './run-script.ts';

/**
 * Holds one instant of a volume for restic. Files with recent changes are copied, as reflinks where possible. Quiet parts are not: restic
 * reads them in the volume, where it knows them from its last run, and `verify` shows afterwards that they have stayed quiet.
 */
export interface Stage {
  readonly hasReflinks: boolean;
  /** Copies while the pods run. Returns the milliseconds of the last pass, as an estimate for `finish`. */
  prepare(): Promise<number>;
  /** Copies the last changes. Throws 'changed' if a process writes meanwhile. */
  finish(thawed: AbortSignal): Promise<void>;
  /** The first words of a command that finds the instant at the path of the volume. */
  launcher(): Promise<readonly string[]>;
  wasLaunched(): boolean;
  /** Throws 'changed' if a quiet part has changed. */
  verify(): Promise<void>;
}

export interface StageOptions {
  /** Without links. */
  readonly volume: string;
  /** Outside the volume. The caller removes it. */
  readonly directory: string;
  readonly quietSinceMs: number;
  readonly signal: AbortSignal;
  /** Throws if the stage must not grow by this much. */
  requireRoom(bytes: number, files: number): Promise<void>;
}

const mostPasses = 4;
const shortPassMs = 200;
const pathsOf = (entries: readonly Entry[]): readonly string[] => entries.map(({ path }) => path);

export async function createStage(time: Time, options: StageOptions): Promise<Stage> {
  const { volume, directory, quietSinceMs, signal } = options;
  const [source, files] = [{ cwd: volume, signal }, join(directory, 'files')];
  await removeRecursively(directory);
  await mkdir(files, { recursive: true, mode: 0o700 });
  const hasReflinks = await canReflink(options);
  const target = { ...options, files, hasReflinks };
  let quietParts: QuietParts | undefined;
  let staged: Staged = new Map();
  let quiet: readonly Entry[] = [];

  const pass = async (): Promise<number> => {
    const listedAtMs = time.now();
    const { listing } = await listTree(source, quietParts);
    await cleanPages(source);
    const startMs = time.monotonic();
    await update(source, target, planStage(staged, listing), { areErrorsExpected: true });
    staged = stagedAfter(listing, listedAtMs, (await listTree({ cwd: files, signal })).listing);
    return time.monotonic() - startMs;
  };
  return {
    hasReflinks,
    async prepare() {
      if (!(await hasReliableTimes(volume))) return 0;
      quietParts = await findQuietParts(source, quietSinceMs);
      for (let [count, formerMs] = [1, Number.POSITIVE_INFINITY]; ; count++) {
        const ms = await pass();
        if (count === mostPasses || ms < shortPassMs || ms > 0.75 * formerMs) return ms;
        formerMs = ms;
      }
    },
    async finish(thawed) {
      const paused = { cwd: volume, signal: AbortSignal.any([signal, thawed]) };
      const { listing, isWhole } = await listTree(paused, quietParts);
      if (!isWhole) throw new CodedError('command-failed', `list ${volume}: find cannot read all of it`);
      await update(paused, target, planStage(staged, listing), { areErrorsExpected: false });
      await copyDirectoryAttributes(paused, directory, listing);
      if (!isUnchanged(listing, (await listTree(paused, quietParts)).listing))
        throw new CodedError('changed', 'files changed while the pods of the claim were paused');
      quiet = [...listing.values()].filter(({ isQuiet }) => isQuiet);
    },
    launcher: () => writeLauncher(options, quiet),
    wasLaunched: () => existsSync(join(directory, 'launched')),
    async verify() {
      const ids = await runScript(source, "xargs -0r stat --printf '%d:%i\\0' || true", [], pathsOf(quiet));
      if (quiet.some(({ id }, at) => id !== ids[at]) || (await hasChanged(source, pathsOf(quiet), quietSinceMs)))
        throw new CodedError('changed', 'files that had long been unchanged were written during the upload');
    },
  };
}

const tmpfsType = 0x01021994;

/** tmpfs never cleans its pages, so writes through mmap leave no trace. */
export async function hasReliableTimes(volume: string): Promise<boolean> {
  return (await statfs(volume)).type !== tmpfsType;
}

async function canReflink({ volume, directory }: StageOptions): Promise<boolean> {
  if ((await stat(volume)).dev !== (await stat(directory)).dev) return false;
  const file = join(directory, 'probe');
  await writeFile(file, 'probe');
  return copyFile(file, `${file}.link`, constants.COPYFILE_FICLONE_FORCE).then(
    () => true,
    () => false,
  );
}

async function update(
  source: ScriptPlace,
  { files, hasReflinks, requireRoom }: StageOptions & { readonly files: string; readonly hasReflinks: boolean },
  { remove, directories, mountPoints, copy }: ReturnType<typeof planStage>,
  { areErrorsExpected }: { readonly areErrorsExpected: boolean },
): Promise<void> {
  const run = async (cwd: string, command: string, paths: readonly string[]): Promise<void> => {
    if (paths.length > 0) await runScript({ ...source, cwd }, `xargs -0 ${command}`, [files], paths);
  };
  await run(files, 'rm -rf', remove);
  const bytes = hasReflinks ? 0 : copy.reduce((sum, { diskBytes }) => sum + diskBytes, 0);
  await requireRoom(bytes, directories.length + copy.length);
  await run(files, 'mkdir -p', pathsOf(directories));
  await run(files, 'touch', pathsOf(mountPoints));
  await run(source.cwd, `cp -ax --reflink=auto --parents -t "$1"${areErrorsExpected ? ' || true' : ''}`, pathsOf(copy));
}

/** cp cannot copy a directory without its content. The extended attributes include ACLs. */
async function copyDirectoryAttributes(source: ScriptPlace, directory: string, listing: Listing): Promise<void> {
  const tar = `tar --xattrs --xattrs-include='*' --numeric-owner -f "$1/directories.tar"`;
  const script = `${tar} -c --format=posix --no-recursion --null -T -; ${tar} -xp -C "$1/files"`;
  await runScript(source, script, [directory], pathsOf([...listing.values()].filter(({ isDirectory }) => isDirectory)));
}

/** The pods run again, so a quiet path may lead elsewhere by now: the script compares the inodes that it has mounted. */
const launchScript = `stage=$1 volume=$2; shift 2
mount -n -a -T "$stage/fstab"
test "$(cd "$stage/files" && xargs -0r stat -c %d:%i <../paths)" = "$(cat "$stage/ids")"
mount -n --rbind "$stage/files" "$volume"
: >"$stage/launched"
exec "$@"`;

/** The mounts exist only in the command's own namespace. So they end with it, and removing the stage never reaches the volume. */
async function writeLauncher({ volume, directory }: StageOptions, quiet: readonly Entry[]): Promise<readonly string[]> {
  const field = (root: string, path: string): string =>
    join(Buffer.from(root).toString('latin1'), path).replace(
      /[^\w/.-]/g,
      (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, '0')}`,
    );
  const write = (name: string, line: (entry: Entry) => string): Promise<void> =>
    writeFile(join(directory, name), quiet.map(line).join(''), 'latin1');
  await write('fstab', ({ path }) => `${field(volume, path)} ${field(join(directory, 'files'), path)} none bind\n`);
  await write('paths', ({ path }) => `${path}\0`);
  await write('ids', ({ id }) => `${id}\n`);
  // As a slave, the namespace keeps no device busy that the node unmounts.
  return ['unshare', '--mount', '--propagation=slave', 'sh', '-ec', launchScript, 'sh', directory, volume];
}
