import { CodedError } from '@trireme/base';
import { chooseQuietPaths, type Entry, type Listing, listingOf } from './plan-stage.ts';
import { runScript, type ScriptPlace } from './run-script.ts';

/** The parts of a volume that have not changed since a time. */
export interface QuietParts {
  readonly sinceMs: number;
  readonly inodes: readonly string[];
}

/** Bounds the memory of the agent. Files in quiet directories do not count. */
const mostEntries = 200_000;

export async function findQuietParts(place: ScriptPlace, sinceMs: number): Promise<QuietParts> {
  const du = 'du -0alx --threshold=1M --time=ctime --time-style=+%s . | sort -znr | head -zn 50000';
  const trees = (await runScript(place, du)).map((record) => {
    const [, seconds, ...path] = record.split('\t');
    return { path: path.join('\t'), changedMs: (Number(seconds) + 1) * 1000 };
  });
  const paths = chooseQuietPaths(trees, sinceMs);
  return { sinceMs, inodes: await runScript(place, "xargs -0r stat --printf '%i\\0' || true", [], paths) };
}

/** Does not look into quiet directories. `isWhole` is false if a file could not be listed, as when it vanished. */
export async function listTree(
  place: ScriptPlace,
  { sinceMs, inodes }: QuietParts = { sinceMs: 0, inodes: [] },
): Promise<{ readonly listing: Listing; readonly isWhole: boolean }> {
  const format = '%y %s %T@ %D:%i %C@ %b %p\\0';
  const isListed = ['(', '-false', ...inodes.flatMap((inode) => ['-o', '-inum', inode]), ')'];
  const ifQuiet = ['!', '-newerct', `@${sinceMs / 1000}`, ...isListed, '-prune', '-printf', `quiet ${format}`];
  const script = `{ find . -xdev "$@" && printf 'end\\0'; } | head -zn ${mostEntries}`;
  const records = await runScript(place, script, [...ifQuiet, '-o', '-printf', `busy ${format}`]);
  if (records.length === mostEntries)
    throw new CodedError('too-busy', `over ${mostEntries} files lie in directories with recent changes`);
  const isWhole = records.at(-1) === 'end';
  return { listing: listingOf((isWhole ? records.slice(0, -1) : records).map(entryOf)), isWhole };
}

function entryOf(record: string): Entry {
  const [state, type, size, mtime, id = '', ctime = '', blocks, ...path] = record.split(' ');
  return {
    path: path.join(' '),
    isDirectory: type === 'd',
    isQuiet: state === 'quiet',
    id,
    ctime,
    shape: `${type} ${size} ${mtime}`,
    diskBytes: Number(blocks) * 512,
  };
}

/** Whether anything at or below these paths has changed after a time. Also true if that cannot be told. */
export async function hasChanged(place: ScriptPlace, paths: readonly string[], sinceMs: number): Promise<boolean> {
  const script = `xargs -0r sh -c 'find "$@" -xdev -newerct "$0" -print0 -quit' "$1" || printf 'unknown\\0'`;
  return (await runScript(place, script, [`@${sinceMs / 1000}`], paths)).length > 0;
}

/** A write through mmap sets the ctime only if its page is clean. After this call, all pages have been clean. */
export async function cleanPages(place: ScriptPlace): Promise<void> {
  await runScript(place, 'sync -f .');
}
