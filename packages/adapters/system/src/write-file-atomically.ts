import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Replaces a file, so that readers see the old or the new text. */
export function writeFileAtomically(file: string, text: string, mode: number, { flush = false } = {}): void {
  const unfinished = `${file}.${process.pid}`;
  writeFileSync(unfinished, text, { mode, flush });
  renameSync(unfinished, file);
}

/** As `writeFileAtomically`, and the new text survives a power cut. For identities and keys, which nothing can write again. */
export function writeFileDurably(file: string, text: string, mode: number): void {
  writeFileAtomically(file, text, mode, { flush: true });
  syncDirectory(dirname(file));
}

/** Makes the creation, renaming and removal of the directory's entries durable. */
export function syncDirectory(directory: string): void {
  const descriptor = openSync(directory, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
