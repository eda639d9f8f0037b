import { statfsSync } from 'node:fs';
import { formatBytes } from '@trireme/adapter-terminal';

/** The space that images and pods of a local cluster can still use. Undefined if the directory does not exist. */
export function freeDiskBytes(directory: string): number | undefined {
  try {
    const { bavail, bsize } = statfsSync(directory);
    return bavail * bsize;
  } catch {
    return undefined;
  }
}

/** About the size of a few images. */
const lowDiskBytes = 5 * 2 ** 30;

/** Local nodes do not evict pods for disk space, so people have to know when it runs out. '' while there is enough. */
export function diskWarning(freeBytes: number | undefined): string {
  if (freeBytes === undefined || freeBytes >= lowDiskBytes) return '';
  return `Only ${formatBytes(freeBytes)} of disk space are free. On a full disk, image pulls, pods and the API fail. Free some space.`;
}
