import type { Bytes } from '@trireme/base';
import { CodedError } from '@trireme/base';
import type { CgroupLimitHits, CgroupUsage } from './cgroup-usage.ts';

/**
 * The file system of a node, as the kubelet uses it for pod directories, volumes and logs. Paths are absolute and use '/'. A
 * missing file is no error: reads return `undefined` and removals do nothing. All other failures are a `NodeFilesError` that
 * names the path. Implemented on Linux and in memory. Paths and names are raw texts (see `rawText`), so a name that is not UTF-8
 * works as all others do.
 */
export interface NodeFiles {
  /** Creates a directory and its parents. Sets mode and owner of the directory, also if it exists. */
  makeDirectory(path: string, access?: FileAccess): Promise<void>;
  /** Reads at most `limitBytes` from the start of a file. Undefined if it does not exist. */
  readFile(path: string, limitBytes: number): Promise<Bytes | undefined>;
  /** Replaces the file atomically: readers see either the old or the new content. */
  writeFile(path: string, content: Bytes, access?: FileAccess): Promise<void>;
  /** Appends to a file. Creates the file and its directory if necessary. */
  appendFile(path: string, content: Bytes): Promise<void>;
  /** Creates a symbolic link, or replaces one atomically. */
  symlink(target: string, path: string): Promise<void>;
  readLink(path: string): Promise<string | undefined>;
  /** Resolves all symbolic links. Undefined if the target does not exist. */
  realPath(path: string): Promise<string | undefined>;
  /** Sets mode and owner of an existing file or directory. Of a symbolic link, only the owner. Absent if unsupported. */
  grant?(path: string, access: FileAccess): Promise<void>;
  /**
   * Opens a directory, and calls `use` with a path below which its entries are found, even if a container replaces the directory
   * with a link meanwhile. Does nothing if `path` is no directory. Absent if the platform cannot do that.
   */
  inDirectory?(path: string, use: (pinned: string) => Promise<void>): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Replaces a file by a gzip file with the suffix '.gz'. Absent if the platform cannot compress. */
  compress?(path: string): Promise<void>;
  /** Writes a gzip file with the content of a file, or of a gzip file. `to` appears complete. Absent as `compress` is. */
  copyCompressed?(from: string, to: string): Promise<void>;
  /** The content of a gzip stream. Throws if the stream is damaged. Absent as `compress` is. */
  decompress?(compressed: AsyncIterable<Bytes>): AsyncIterable<Bytes>;
  /** Resolves when the content of a file, or the names in a directory, survive a power cut. Absent for files in memory. */
  sync?(path: string): Promise<void>;
  /** The names in a directory, sorted. Empty if it does not exist. With `limit`, any so many of them. */
  list(path: string, limit?: number): Promise<readonly string[]>;
  /** Does not follow a symbolic link. */
  stat(path: string): Promise<FileStat | undefined>;
  /**
   * Removes a file, a link (not its target) or a directory with its contents. Fails with `busy` if a file system is mounted
   * below the path; unmount it first.
   */
  remove(path: string): Promise<void>;
  /** The disk usage of a directory tree, without mounted file systems. Undefined if unknown. */
  usedBytes?(path: string): Promise<number | undefined>;
  /** The space of the file system that contains a path. Undefined if unknown. */
  spaceOf?(path: string): Promise<DiskSpace | undefined>;
  /** Undefined if the file does not exist. The caller must close it. */
  open(path: string): Promise<NodeFile | undefined>;
  /** Creates a directory and mounts a tmpfs on it. Does nothing if one is already mounted. */
  mountTmpfs(path: string, options: { readonly sizeBytes?: number | undefined; readonly mode: number }): Promise<void>;
  /**
   * Opens `path` below `root` without following links, and bind-mounts it at `target`. The returned path keeps referring to the
   * opened file or directory, even if a container renames or replaces a part of `path`. Creates missing directories with the
   * mode of `root`. If mounting is not possible, returns the plain path; callers use that too if the method is absent.
   */
  pinBelow?(root: string, path: string, target: string): Promise<string>;
  /**
   * Creates the directory `target` and bind-mounts `source` on it, without the mounts below `source`. Does nothing if `source` is
   * mounted there, and replaces another mount. Absent if the platform cannot mount.
   */
  bindDirectory?(source: string, target: string): Promise<void>;
  /** Unmounts `target` and removes the empty directory. Fails rather than remove a file. Absent as `bindDirectory` is. */
  unbindDirectory?(target: string): Promise<void>;
  /** Does nothing if nothing is mounted. */
  unmount(path: string): Promise<void>;
  /** All mount points at and below `path`, deepest first. */
  mountsBelow(path: string): Promise<readonly string[]>;
  /**
   * Creates a control group such as '/kubepods/burstable/pod1' with its parents, and sets its limits. Works on cgroup v1 and v2.
   * Absent if the platform has no control groups.
   */
  setCgroup?(cgroupPath: string, limits: CgroupLimits): Promise<void>;
  /** Removes an empty control group that the runtime left behind, '/kubepods/besteffort/pod1'. A no-op where unsupported. */
  removeCgroup(cgroupPath: string): Promise<void>;
  /** The number of processes and threads in a control group and its descendants. Undefined if unknown. */
  processCount?(cgroupPath: string): Promise<number | undefined>;
  /** The usage of a control group. '/' is the group of the whole machine. Undefined if the group does not exist. */
  cgroupUsage?(cgroupPath: string): Promise<CgroupUsage | undefined>;
  /** A part of `cgroupUsage` that is cheap enough to read all the time. */
  cgroupLimitHits?(cgroupPath: string): Promise<CgroupLimitHits | undefined>;
}

/** The limits for a control group with its descendants. Absent values are not changed. A new group has no limits. */
export interface CgroupLimits {
  /** The share of CPU time in competition with sibling groups, 2 to 262144; 1024 stands for one CPU. */
  readonly cpuShares?: number | undefined;
  /** CPU time per period, both in microseconds. */
  readonly cpuQuotaUs?: number | undefined;
  readonly cpuPeriodUs?: number | undefined;
  readonly memoryLimitBytes?: number | undefined;
  /** The most processes and threads. Has no effect on a machine without the controller `pids`. */
  readonly pidsLimit?: number | undefined;
}

export interface DiskSpace {
  readonly totalBytes: number;
  /** The space that is available to users other than root. */
  readonly availableBytes: number;
  readonly inodes: number;
  readonly inodesFree: number;
}

export interface FileAccess {
  /** Permission bits, exactly (no umask): 0o644. */
  readonly mode?: number | undefined;
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
}

export interface FileStat {
  readonly type: 'file' | 'directory' | 'symlink' | 'socket' | 'block-device' | 'character-device' | 'other';
  readonly sizeBytes: number;
  readonly mode: number;
  /** Absent if the file has no known group. */
  readonly gid?: number | undefined;
  /** Equal for two paths only if they are the same file. Distinguishes a rotated log from the new one. */
  readonly identity: string;
  /** Stays over a rename and a reboot. Differs for a copy, and for a new file at the same path. Absent if `identity` does that. */
  readonly stamp?: string | undefined;
}

/** A file open for reading; a rename or removal of its path does not disturb it. */
export interface NodeFile {
  readonly identity: string;
  size(): Promise<number>;
  /** Returns fewer bytes at the end of the file, and none beyond it. */
  read(offset: number, length: number): Promise<Bytes>;
  close(): Promise<void>;
}

export type NodeFilesErrorCode = 'busy' | 'not-permitted' | 'no-space' | 'failed';

export class NodeFilesError extends CodedError<NodeFilesErrorCode> {
  override readonly name = 'NodeFilesError';
}
