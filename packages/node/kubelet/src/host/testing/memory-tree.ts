import { type Bytes, concatBytes, emptyBytes, normalPath } from '@trireme/base';
import { type FileStat, NodeFilesError } from '@trireme/ports';

/** A file, directory or link of the memory file system. */
export interface Inode {
  readonly type: 'file' | 'directory' | 'symlink' | 'socket';
  readonly identity: string;
  /** Appended parts. A read joins them. */
  parts: Bytes[];
  target: string;
  mode: number;
  gid: number | undefined;
}

/** Maps paths to inodes. All parent directories of a path exist. */
export interface MemoryTree {
  /** Follows links in the path. `followLast`: also follows a link at its end. */
  resolve(path: string, followLast: boolean): string | undefined;
  lookup(path: string, followLast?: boolean): Inode | undefined;
  make(path: string, type: Inode['type'], mode: number): Inode;
  remove(path: string): void;
  move(from: string, to: string): void;
  children(path: string): readonly string[];
  readonly paths: Iterable<string>;
}

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

export function createMemoryTree(): MemoryTree {
  const inodes = new Map<string, Inode>();
  /** The paths in each directory. */
  const entries = new Map<string, Set<string>>();
  let made = 0;

  const inode = (type: Inode['type'], mode: number): Inode => ({
    type,
    identity: String(++made),
    parts: [],
    target: '',
    mode,
    gid: undefined,
  });
  inodes.set('/', inode('directory', 0o755));

  const put = (path: string, found: Inode): void => {
    inodes.set(path, found);
    entries.set(parentOf(path), (entries.get(parentOf(path)) ?? new Set<string>()).add(path));
  };
  /** Removes the path and all below it, and returns them. */
  const cut = (path: string): readonly (readonly [string, Inode])[] => {
    const found = inodes.get(path);
    if (!found) return [];
    const below = [...(entries.get(path) ?? [])].flatMap(cut);
    inodes.delete(path);
    entries.delete(path);
    entries.get(parentOf(path))?.delete(path);
    return [[path, found], ...below];
  };

  const resolve = (path: string, followLast: boolean) => resolveIn(inodes, path, followLast);
  const makeParents = (path: string): void => {
    const parent = parentOf(path);
    const found = inodes.get(parent);
    if (found?.type === 'directory') return;
    if (found) throw new NodeFilesError('failed', `make ${path}: ${parent} is not a directory`);
    makeParents(parent);
    put(parent, inode('directory', 0o755));
  };

  return {
    resolve,
    lookup(path, followLast = true) {
      const real = resolve(path, followLast);
      return real === undefined ? undefined : inodes.get(real);
    },
    make(path, type, mode) {
      // A link at the path itself is replaced, not followed.
      const real = resolve(path, false) ?? normalPath(path);
      makeParents(real);
      const fresh = inode(type, mode);
      put(real, fresh);
      return fresh;
    },
    remove(path) {
      const real = resolve(path, false);
      if (real !== undefined) cut(real);
    },
    move(from, to) {
      const real = resolve(from, false);
      const target = resolve(to, false) ?? normalPath(to);
      if (real === undefined || !inodes.has(real))
        throw new NodeFilesError('failed', `rename ${from}: it does not exist`);
      makeParents(target);
      for (const [path, found] of cut(real)) put(target + path.slice(real.length), found);
    },
    children(path) {
      const real = resolve(path, true);
      if (real === undefined) return [];
      return [...(entries.get(real) ?? [])].map((other) => other.slice(other.lastIndexOf('/') + 1)).sort();
    },
    get paths() {
      return inodes.keys();
    },
  };
}

/** An absolute path whose last part is not empty, `.` or `..`. */
const endsWithName = /^\/[^/].*\/(?!\.\.?$)[^/]+$/;

function resolveIn(
  inodes: ReadonlyMap<string, Inode>,
  path: string,
  followLast: boolean,
  depth = 0,
): string | undefined {
  // Inodes are stored under their real paths.
  const direct = inodes.get(path);
  if (direct && !(followLast && direct.type === 'symlink')) return path;
  if (!direct && endsWithName.test(path) && inodes.get(parentOf(path))?.type === 'directory') return path;
  if (depth > 32) return undefined;
  let at = '/';
  const parts = normalPath(path).split('/').slice(1);
  for (const [index, part] of parts.entries()) {
    if (part === '') continue;
    at = at === '/' ? `/${part}` : `${at}/${part}`;
    const found = inodes.get(at);
    if (!found) return index === parts.length - 1 ? at : undefined;
    if (found.type !== 'symlink' || (index === parts.length - 1 && !followLast)) continue;
    const target = found.target.startsWith('/') ? found.target : `${parentOf(at)}/${found.target}`;
    const real = resolveIn(inodes, target, true, depth + 1);
    if (real === undefined || !inodes.has(real)) return undefined;
    at = real;
  }
  return at;
}

export function contentOf(inode: Inode): Bytes {
  if (inode.parts.length > 1) inode.parts = [concatBytes(inode.parts)];
  return inode.parts[0] ?? emptyBytes;
}

export function statOf(inode: Inode): FileStat {
  const { type, mode, gid, identity } = inode;
  return { type, mode, gid, identity, sizeBytes: contentOf(inode).length };
}
