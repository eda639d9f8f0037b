import { join } from 'node:path';
import type { CopyOutcome } from '@trireme/membership';
import type { CopyDisk } from './copy-ports.ts';

/** Why the last attempt to copy a volume failed. */
export type CopyProblem = 'failing' | 'incomplete' | 'too-slow' | 'not-restored';

/** What a node remembers about the copies of one volume. */
export interface CopyRecord {
  /** When the last whole copy began; 0 before the first. Undefined if this disk has never tried. */
  readonly savedAtMs?: number | undefined;
  /** When the last whole copy by this node ended. */
  readonly endedAtMs?: number | undefined;
  /** The tag of its copies since it was started empty. */
  readonly generation?: string | undefined;
  readonly wasEmpty?: boolean | undefined;
  /** Of the last whole copy. */
  readonly outcome?: CopyOutcome | undefined;
  /** That copy lacks a file system that is mounted inside the volume. */
  readonly hadMount?: boolean | undefined;
  readonly problem?: CopyProblem | undefined;
}

export interface CopyRecords {
  /** The same object until the next change. */
  get(name: string): CopyRecord;
  /** Takes effect also if the disk is full, and then throws. */
  change(name: string, change: CopyRecord): void;
}

const noRecord: CopyRecord = {};

/** The times have a file of their own, which 0.3 reads and writes too. `isPresent`: records of other volumes are dropped. */
export function openCopyRecords(disk: CopyDisk, root: string, isPresent: (name: string) => boolean): CopyRecords {
  const [timesFile, restFile] = [join(root, 'volume-backups.json'), join(root, 'volume-copies.json')];
  const records = new Map(Object.entries(disk.readJson<Record<string, CopyRecord>>(restFile) ?? {}));
  for (const [name, savedAtMs] of Object.entries(disk.readJson<Record<string, number>>(timesFile) ?? {}))
    records.set(name, { ...records.get(name), savedAtMs });
  return {
    get: (name) => records.get(name) ?? noRecord,
    change(name, change) {
      records.set(name, { ...records.get(name), ...change });
      const kept = [...records].filter(([each]) => each === name || isPresent(each));
      disk.writeJson(restFile, Object.fromEntries(kept.map(([each, { savedAtMs: _, ...rest }]) => [each, rest])));
      disk.writeJson(timesFile, Object.fromEntries(kept.map(([each, { savedAtMs }]) => [each, savedAtMs])));
    },
  };
}
