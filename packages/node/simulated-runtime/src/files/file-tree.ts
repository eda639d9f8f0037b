import { type Bytes, normalPath } from '@trireme/base';

/** A file or a directory of a simulated container. */
export type TreeEntry =
  | { readonly kind: 'directory'; readonly mode: number; readonly mtimeSeconds: number }
  | { readonly kind: 'file'; readonly mode: number; readonly mtimeSeconds: number; readonly bytes: Bytes };

/**
 * The files of one container, in memory. At first it has only the usual directories. Relative paths start at the root.
 */
export interface FileTree {
  get(path: string): TreeEntry | undefined;
  /** Creates missing parent directories. Returns false if the limit is reached or a parent is a file. */
  put(path: string, entry: TreeEntry): boolean;
  /** Removes the entry and everything below it. */
  remove(path: string): void;
  /** The names in a directory, sorted. */
  names(path: string): readonly string[];
  /** The entry and everything below it. Directories precede their content. */
  below(path: string): readonly (readonly [string, TreeEntry])[];
}

/** Limits the memory of each container, because many simulated pods share one process. */
const limitBytes = 64 * 1024 * 1024;
const usual = [
  '/bin',
  '/dev',
  '/etc',
  '/home',
  '/opt',
  '/proc',
  '/root',
  '/run',
  '/srv',
  '/sys',
  '/tmp',
  '/usr',
  '/var',
];

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

export function createFileTree(): FileTree {
  const directory: TreeEntry = { kind: 'directory', mode: 0o755, mtimeSeconds: 0 };
  const entries = new Map<string, TreeEntry>(['/', ...usual].map((path) => [path, directory]));
  let usedBytes = 0;
  const sizeOf = (entry: TreeEntry | undefined): number => (entry?.kind === 'file' ? entry.bytes.length : 0);

  const makeDirectories = (path: string): boolean => {
    const known = entries.get(path);
    if (known) return known.kind === 'directory';
    if (!makeDirectories(parentOf(path))) return false;
    entries.set(path, directory);
    return true;
  };
  const below = (path: string): readonly (readonly [string, TreeEntry])[] => {
    const root = normalPath(path);
    const prefix = root === '/' ? '/' : `${root}/`;
    return [...entries]
      .filter(([each]) => each === root || each.startsWith(prefix))
      .sort(([a], [b]) => (a < b ? -1 : 1));
  };
  return {
    get: (path) => entries.get(normalPath(path)),
    put(path, entry) {
      const place = normalPath(path);
      const known = entries.get(place);
      const more = sizeOf(entry) - sizeOf(known);
      if (usedBytes + more > limitBytes || (known && known.kind !== entry.kind)) return false;
      if (place !== '/' && !makeDirectories(parentOf(place))) return false;
      entries.set(place, entry);
      usedBytes += more;
      return true;
    },
    remove(path) {
      for (const [each, entry] of below(path)) {
        if (each === '/') continue;
        entries.delete(each);
        usedBytes -= sizeOf(entry);
      }
    },
    names(path) {
      const root = normalPath(path);
      const inside = below(root).filter(([each]) => each !== root && parentOf(each) === root);
      return inside.map(([each]) => each.slice(each.lastIndexOf('/') + 1));
    },
    below,
  };
}
