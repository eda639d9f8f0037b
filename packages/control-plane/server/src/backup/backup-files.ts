import { existsSync, mkdirSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { namesIn, readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';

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

/**
 * Creates the directory of --backup-dir at its first use. Later it throws unless the directory is still that one: below an empty mount
 * point, backups would stay on the server's own disk. A hidden file marks the directory, because people move the backups away.
 */
export function requireBackupDirectory(directory: string, dataDir: string): void {
  const [mark, record] = [join(directory, '.trireme-backups'), join(dataDir, 'backup-directory.json')];
  const isKnown = readJsonFile<{ readonly directory: string }>(record)?.directory === directory;
  if (!existsSync(mark)) {
    if (isKnown)
      throw new CodedError(
        'no-directory',
        `${directory} is not the directory that had the backups. Mount its disk. If that is lost, run: mkdir -p ${directory} && touch ${mark}`,
      );
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    writeFileDurably(mark, '', 0o600);
  }
  if (!isKnown) writeFileDurably(record, JSON.stringify({ directory }), 0o600);
}

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
