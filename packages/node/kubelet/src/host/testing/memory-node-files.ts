import { type Bytes, fromUtf8, normalPath, utf8 } from '@trireme/base';
import {
  type CgroupLimits,
  type DiskSpace,
  type FileAccess,
  type NodeFile,
  type NodeFiles,
  NodeFilesError,
} from '@trireme/ports';
import { contentOf, createMemoryTree, type Inode, type MemoryTree, statOf } from './memory-tree.ts';

/** The files of a simulated node, in memory. */
export interface MemoryNodeFiles extends NodeFiles {
  /** The content of a file as text; undefined if it does not exist. Follows links. */
  text(path: string): string | undefined;
  /** As `list`, but at once. Undefined if there is no such directory. */
  namesIn(path: string): readonly string[] | undefined;
  /** All existing paths, sorted. */
  paths(): readonly string[];
  /** The mount points, sorted. */
  mounts(): readonly string[];
  /** Creates the socket of a program on the node. A socket at the path is replaced. */
  addSocket(path: string): void;
  /** Mounts an empty file system, as a program on the node does. `unmount` removes it. */
  addMount(path: string): void;
  /** Sets the space of the file system that begins at this path. */
  setSpace(path: string, space: DiskSpace): void;
  /** The limits of control groups, by path. */
  cgroups(): Readonly<Record<string, CgroupLimits>>;
  /** Makes changes of control groups fail with this message, until it is called with undefined. */
  failCgroups(message: string | undefined): void;
  /** Appends a line to a container's log in the CRI format. Simulated runtimes call it. */
  appendLog(path: string, stream: 'stdout' | 'stderr', line: string, timeMs: number): void;
}

export function createMemoryNodeFiles(): MemoryNodeFiles {
  const tree = createMemoryTree();
  const mounted = new Set<string>();
  const cgroups = new Map<string, CgroupLimits>();
  const spaces = new Map<string, DiskSpace>();
  let cgroupProblem: string | undefined;

  return {
    ...fileWrites(tree, mounted),
    ...fileReads(tree),
    async spaceOf(path) {
      const above = [...spaces.keys()].filter(
        (root) => path === root || path.startsWith(root === '/' ? root : `${root}/`),
      );
      return spaces.get(above.sort((a, b) => b.length - a.length)[0] ?? '');
    },
    addSocket: (path) => void tree.make(path, 'socket', 0o755),
    addMount(path) {
      if (!tree.lookup(path)) tree.make(path, 'directory', 0o755);
      mounted.add(normalPath(path));
    },
    setSpace: (path, space) => void spaces.set(path, space),
    mountsBelow: async (path) => mountsBelow(mounted, path),
    async setCgroup(path, limits) {
      if (cgroupProblem !== undefined) throw new NodeFilesError('not-permitted', cgroupProblem);
      cgroups.set(path, { ...cgroups.get(path), ...limits });
    },
    async removeCgroup(path) {
      cgroups.delete(path);
    },
    cgroups: () => Object.fromEntries(cgroups),
    failCgroups(message) {
      cgroupProblem = message;
    },
    text(path) {
      const file = tree.lookup(path);
      return file?.type === 'file' ? fromUtf8(contentOf(file)) : undefined;
    },
    namesIn: (path) => (tree.lookup(path)?.type === 'directory' ? tree.children(path) : undefined),
    paths: () => [...tree.paths].sort(),
    mounts: () => [...mounted].sort(),
    appendLog(path, stream, line, timeMs) {
      const time = `${new Date(timeMs).toISOString().slice(0, -1)}000000Z`;
      append(tree, path, utf8(`${time} ${stream} F ${line}\n`));
    },
  };
}

function fileWrites(tree: MemoryTree, mounted: Set<string>) {
  return {
    async makeDirectory(path: string, access: FileAccess = {}) {
      const directory = tree.lookup(path) ?? tree.make(path, 'directory', 0o755);
      if (directory.type !== 'directory') throw new NodeFilesError('failed', `make ${path}: there is a file`);
      directory.mode = access.mode ?? directory.mode;
      directory.gid = access.gid ?? directory.gid;
    },
    async writeFile(path: string, content: Bytes, access: FileAccess = {}) {
      const file = tree.make(path, 'file', access.mode ?? 0o644);
      file.gid = access.gid;
      file.parts = [content.slice()];
    },
    async appendFile(path: string, content: Bytes) {
      append(tree, path, content.slice());
    },
    async symlink(target: string, path: string) {
      tree.make(path, 'symlink', 0o777).target = target;
    },
    async grant(path: string, access: FileAccess) {
      const inode = tree.lookup(path, false);
      if (!inode) throw new NodeFilesError('failed', `grant ${path}: it does not exist`);
      if (inode.type !== 'symlink') inode.mode = access.mode ?? inode.mode;
      inode.gid = access.gid ?? inode.gid;
    },
    async rename(from: string, to: string) {
      tree.move(from, to);
    },
    async remove(path: string) {
      const [mount] = mountsBelow(mounted, path);
      if (mount) throw new NodeFilesError('busy', `remove ${path}: something is mounted at ${mount}; unmount it first`);
      tree.remove(path);
    },
    async mountTmpfs(path: string, { mode }: { readonly mode: number }) {
      if (mounted.has(normalPath(path))) return;
      tree.remove(path);
      tree.make(path, 'directory', mode);
      mounted.add(normalPath(path));
    },
    async pinBelow(root: string, path: string) {
      let at = root;
      for (const part of path.split('/').filter((name) => name !== '')) {
        at = `${at}/${part}`;
        const found = tree.lookup(at, false) ?? tree.make(at, 'directory', tree.lookup(root)?.mode ?? 0o755);
        if (found.type === 'symlink') throw new NodeFilesError('failed', `pin ${root}/${path}: "${part}" is a link`);
      }
      return at;
    },
    /** The target does not show the files of the source. */
    async bindDirectory(_source: string, target: string) {
      if (!tree.lookup(target)) tree.make(target, 'directory', 0o755);
      mounted.add(normalPath(target));
    },
    async unbindDirectory(target: string) {
      mounted.delete(normalPath(target));
      if (tree.children(target).length > 0) throw new NodeFilesError('failed', `remove ${target}: it is not empty`);
      tree.remove(target);
    },
    async unmount(path: string) {
      if (!mounted.delete(normalPath(path))) return;
      // The content is lost, and the empty directory stays.
      tree.remove(path);
      tree.make(path, 'directory', 0o755);
    },
  };
}

function fileReads(tree: MemoryTree) {
  return {
    async readFile(path, limitBytes) {
      const file = tree.lookup(path);
      return file?.type === 'file' ? contentOf(file).slice(0, limitBytes) : undefined;
    },
    async readLink(path) {
      const link = tree.lookup(path, false);
      return link?.type === 'symlink' ? link.target : undefined;
    },
    async realPath(path) {
      return tree.lookup(path) ? tree.resolve(path, true) : undefined;
    },
    list: async (path, limit) => tree.children(path).slice(0, limit),
    async stat(path) {
      const inode = tree.lookup(path, false);
      return inode && statOf(inode);
    },
    async open(path) {
      const file = tree.lookup(path);
      return file?.type === 'file' ? openFile(file) : undefined;
    },
    async usedBytes(path) {
      const below = [...tree.paths].filter((each) => each.startsWith(`${normalPath(path)}/`));
      const inodes = below.map((each) => tree.lookup(each, false)).filter((inode) => inode !== undefined);
      return inodes.reduce((sum, inode) => sum + contentOf(inode).length, 0);
    },
  } satisfies Partial<NodeFiles>;
}

function append(tree: MemoryTree, path: string, content: Bytes): void {
  const file = tree.lookup(path) ?? tree.make(path, 'file', 0o644);
  file.parts.push(content);
}

function mountsBelow(mounted: ReadonlySet<string>, path: string): readonly string[] {
  const root = normalPath(path);
  const below = [...mounted].filter((mount) => mount === root || mount.startsWith(`${root}/`));
  return below.sort((a, b) => b.length - a.length || (a < b ? -1 : 1));
}

function openFile(file: Inode): NodeFile {
  return {
    identity: file.identity,
    size: async () => contentOf(file).length,
    read: async (offset, length) => contentOf(file).slice(offset, offset + length),
    close: async () => undefined,
  };
}
