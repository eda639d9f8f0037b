import { dirname } from 'node:path';

/** A file, link, device or directory of a volume. */
export interface Entry {
  /** Like './base/1', with one character for each byte. */
  readonly path: string;
  readonly isDirectory: boolean;
  /** It has not changed for long, nor has anything in it. The stage gets only a mount point for it. */
  readonly isQuiet: boolean;
  /** DEVICE:INODE. */
  readonly id: string;
  /** In seconds, with all digits. Unlike the mtime, no program can set it. */
  readonly ctime: string;
  /** Type, size and mtime, which a copy has too. */
  readonly shape: string;
  readonly diskBytes: number;
}

/** By path, parents first. */
export type Listing = ReadonlyMap<string, Entry>;

/** The `versionOf` each path of the stage. Undefined for a file that must be copied again. */
export type Staged = ReadonlyMap<string, string | undefined>;

/** A write sets the ctime at its start, to the last tick of the clock. So a file with a younger ctime can change and keep it. */
const settleMs = 5000;

function versionOf({ isQuiet, isDirectory, id, ctime, shape }: Entry): string {
  if (isQuiet) return `quiet ${id}`;
  return isDirectory ? 'directory' : `${id} ${ctime} ${shape}`;
}

/** A path can be listed twice while it changes. Each entry must lie in a directory, or its copy would be written through a link. */
export function listingOf(entries: readonly Entry[]): Listing {
  const listing = new Map<string, Entry>();
  for (const entry of entries)
    if (!listing.has(entry.path) && (entry.path === '.' || listing.get(dirname(entry.path))?.isDirectory))
      listing.set(entry.path, entry);
  return listing;
}

/** The steps that make the stage equal to the volume. */
export function planStage(staged: Staged, volume: Listing) {
  const isCurrent = (entry: Entry | undefined): boolean => !!entry && staged.get(entry.path) === versionOf(entry);
  const missing = [...volume.values()].filter((entry) => !isCurrent(entry));
  const files = missing.filter(({ isDirectory }) => !isDirectory);
  return {
    remove: [...staged.keys()].filter((path) => !isCurrent(volume.get(path))),
    directories: missing.filter(({ isDirectory }) => isDirectory),
    mountPoints: files.filter(({ isQuiet }) => isQuiet),
    // Hard links stay together, so that one run of cp sees them.
    copy: files.filter(({ isQuiet }) => !isQuiet).toSorted((a, b) => (a.id < b.id ? -1 : 1)),
  };
}

/** The state after a pass beside running pods. `volume` is from before the pass, and `stage` from after it. */
export function stagedAfter(volume: Listing, listedAtMs: number, stage: Listing): Staged {
  const isReliable = ({ path, isQuiet, isDirectory, ctime, shape }: Entry): boolean =>
    isQuiet || isDirectory || (Number(ctime) * 1000 < listedAtMs - settleMs && stage.get(path)?.shape === shape);
  return new Map([...volume].map(([path, entry]) => [path, isReliable(entry) ? versionOf(entry) : undefined]));
}

export function isUnchanged(before: Listing, after: Listing): boolean {
  const isSame = (a: Entry, b: Entry | undefined): boolean =>
    a.id === b?.id && a.ctime === b.ctime && a.shape === b.shape;
  return before.size === after.size && [...before.values()].every((entry) => isSame(entry, after.get(entry.path)));
}

/** Each is a mount for restic. */
const mostQuietPaths = 1000;

/** The largest files and whole directories without a change since `sinceMs`. `trees`: the largest first. */
export function chooseQuietPaths(
  trees: readonly { readonly path: string; readonly changedMs: number }[],
  sinceMs: number,
): readonly string[] {
  const quiet = new Set(
    trees.filter(({ path, changedMs }) => path !== '.' && changedMs < sinceMs).map(({ path }) => path),
  );
  return [...quiet].filter((path) => !quiet.has(dirname(path))).slice(0, mostQuietPaths);
}
