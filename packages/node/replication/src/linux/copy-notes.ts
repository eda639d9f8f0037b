import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { syncDirectory, writeFileAtomically, writeFileDurably } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import type { ReplicaAssignment } from '@trireme/rules/volumes';
import type { LocalCopy } from '../copy-facts.ts';
import { runDirectory } from './drbd-host.ts';

/** VOLUME/copy.json in the directory of copies. */
export interface CopyNote {
  readonly version: 1;
  readonly assignment: ReplicaAssignment;
  /** Absent until the disk is whole. Without `group`, it is in files beside the note. */
  readonly disk?:
    | {
        readonly id: number;
        readonly sizeBytes: number;
        readonly group?: string | undefined;
        readonly isWiped?: boolean;
      }
    | undefined;
}

/** MINOR.json in the run directory, from just before a device starts until it has stopped. */
export interface DeviceNote extends Pick<LocalCopy, 'link' | 'isConfirmed' | 'isFormatted' | 'mounts'> {
  readonly volume: string;
  readonly minor: number;
}

const copyFile = (directory: string, volume: string): string => join(directory, volume, 'copy.json');
const deviceFile = (minor: number): string => join(runDirectory, `${minor}.json`);

/** Throws for a note that cannot be read: taking its copy for missing could end in its deletion. */
export function readCopyNotes(directory: string): Map<string, CopyNote> {
  const read = (file: string): CopyNote => {
    try {
      const note = JSON.parse(readFileSync(file, 'utf8')) as CopyNote;
      if (note.version !== 1) throw new Error('a later release has written it');
      return note;
    } catch (cause) {
      throw new CodedError(
        'damaged',
        `read ${file}: ${messageOf(cause)}. To give this copy up, move its directory away`,
        { cause },
      );
    }
  };
  const volumes = readdirSync(directory).filter((name) => existsSync(copyFile(directory, name)));
  return new Map(volumes.map((volume) => [volume, read(copyFile(directory, volume))]));
}

export function writeCopyNote(directory: string, volume: string, note: CopyNote): void {
  const file = copyFile(directory, volume);
  if (mkdirSync(dirname(file), { recursive: true, mode: 0o700 })) syncDirectory(directory);
  writeFileDurably(file, JSON.stringify(note), 0o600);
}

export function readDeviceNotes(): readonly DeviceNote[] {
  const names = existsSync(runDirectory) ? readdirSync(runDirectory).filter((name) => /^\d+\.json$/.test(name)) : [];
  return names.map((name) => JSON.parse(readFileSync(join(runDirectory, name), 'utf8')) as DeviceNote);
}

export function writeDeviceNote(note: DeviceNote): void {
  writeFileAtomically(deviceFile(note.minor), JSON.stringify(note), 0o600);
}

export function removeDeviceNote(minor: number): void {
  rmSync(deviceFile(minor), { force: true });
}
