import { existsSync, lstatSync, mkdirSync, realpathSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { mountPoints } from '@trireme/adapter-node-os';
import { moveDurably, namesIn, timeInName, writeFileDurably } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';

/** A volume moves by one rename, so its data is always whole, and at exactly one of the paths. */
export interface VolumeMove {
  readonly claim: string;
  readonly from: string;
  readonly to: string;
}

const entryAt = (path: string) => lstatSync(path, { throwIfNoEntry: false });
const hasFiles = (path: string): boolean => namesIn(path).length > 0;
const problem = ({ claim }: VolumeMove, text: string) =>
  new CodedError('no-volume', `move the claim ${claim}: ${text}`);

/** Throws unless the rename will work. Creates only empty directories. */
export async function checkMovable(move: VolumeMove): Promise<void> {
  const { from, to } = move;
  if (!entryAt(from)?.isDirectory())
    throw problem(move, `${from} is missing, or is no directory. Mount its disk, or put the directory there`);
  const real = `${realpathSync(from)}/`;
  if ((await mountPoints()).some((point) => `${point}/`.startsWith(real)))
    throw problem(move, `something is mounted at or below ${from}. Unmount it`);
  const [here, there] = [join(dirname(from), '.trireme-probe'), join(dirname(to), '.trireme-probe')];
  for (const directory of [here, there]) mkdirSync(directory, { recursive: true, mode: 0o700 });
  try {
    renameSync(here, there);
  } catch (error) {
    throw problem(move, `${messageOf(error)}. Give a --data-dir on the same mount as ${from}`);
  } finally {
    for (const directory of [here, there].filter(existsSync)) rmdirSync(directory);
  }
}

/** Leaves a file at the old path. An old kubelet that somebody starts by hand then cannot create an empty volume there. */
export function takeVolume(move: VolumeMove): void {
  const { from, to } = move;
  if (placeOf(move) === from) moveDurably(from, to);
  if (!entryAt(from)) writeFileDurably(from, `trireme adopt has moved this volume to ${to}\n`, 0o644);
}

export function returnVolume(move: VolumeMove): void {
  const { from, to } = move;
  if (placeOf(move) === from) return;
  if (entryAt(from)?.isFile()) rmSync(from);
  moveDurably(to, from);
}

/** The path with the data. Throws if there is none, or if both have files. */
export function placeOf(move: VolumeMove): string {
  const paths = [move.to, move.from].filter((path) => entryAt(path)?.isDirectory());
  const [place = paths[0], second] = paths.filter(hasFiles);
  if (second) throw problem(move, `both ${place} and ${second} have files. Move the wrong directory away`);
  if (!place) throw problem(move, `its data is neither in ${move.from} nor in ${move.to}. Mount or restore it`);
  return place;
}

export const savedPath = (path: string): string => `${path}.before-trireme`;

export function displace(path: string): void {
  if (!entryAt(savedPath(path))) moveDurably(path, savedPath(path));
}

export function putBack(path: string): void {
  if (!entryAt(savedPath(path))) return;
  setAside(path);
  moveDurably(savedPath(path), path);
}

/** Renames a directory with files, and returns its new path. */
export function setAside(path: string): string | undefined {
  if (!hasFiles(path)) return undefined;
  const kept = `${path}.undone-${timeInName(Date.now())}`;
  moveDurably(path, kept);
  return kept;
}
