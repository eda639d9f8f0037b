import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readJsonFile, syncDirectory, writeFileDurably } from '@trireme/adapter-system';

/** Says why a member may start without a log, or why it must not start. */
const nextStartName = 'next-start.json';

export function readStartNote<Note>(directory: string, ifDamaged?: Note): Note | undefined {
  const file = join(directory, nextStartName);
  return readJsonFile<Note>(file) ?? (existsSync(file) ? ifDamaged : undefined);
}

export function writeStartNote<Note>(directory: string, note: Note): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileDurably(join(directory, nextStartName), `${JSON.stringify(note)}\n`, 0o600);
}

/** Call this when the log exists, and before the member serves a client. */
export function clearStartNote(directory: string): void {
  const file = join(directory, nextStartName);
  if (!existsSync(file)) return;
  rmSync(file);
  syncDirectory(directory);
}
