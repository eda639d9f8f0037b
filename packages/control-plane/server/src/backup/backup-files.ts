import { type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { namesIn } from '@trireme/adapter-system';

/** A backup that a member took on its schedule. */
export interface BackupFile {
  readonly path: string;
  /** Names the cluster and the member. */
  readonly series: string;
  readonly takenAtMs: number;
  readonly sizeBytes: number;
}

const namePattern = /^(.+)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z\.tar\.age$/;

export function backupFileName(series: string, nowMs: number): string {
  return `${series}-${new Date(nowMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')}.tar.age`;
}

/** The scheduled backups in a directory, the oldest first. */
export function backupFilesIn(directory: string): readonly BackupFile[] {
  const files = namesIn(directory).flatMap((name) => {
    const [, series, year, month, day, ...clock] = namePattern.exec(name) ?? [];
    const takenAtMs = Date.parse(`${year}-${month}-${day}T${clock.join(':')}Z`);
    const path = join(directory, name);
    const stat = series === undefined ? undefined : statOf(path);
    return series && stat && takenAtMs >= 0 ? [{ path, series, takenAtMs, sizeBytes: stat.size }] : [];
  });
  return files.toSorted((a, b) => a.takenAtMs - b.takenAtMs);
}

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
