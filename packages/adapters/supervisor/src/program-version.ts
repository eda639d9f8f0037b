import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { programRoot } from './program-root.ts';

let own: string | undefined;

/**
 * The release and the build of this program: '0.3.0+1a2b3c4d'. Call it when a process starts: the files of a checkout can change
 * while it runs.
 */
export function thisVersion(): string {
  own ??= readVersion(process.argv[1] ?? '') ?? versionOfSources();
  return own;
}

/** The version in the entry of a bundle. Undefined for a missing file, and for releases before 0.3, which state none. */
export function readVersion(entry: string): string | undefined {
  if (!existsSync(entry)) return undefined;
  return /^\/\/ trireme (\d+\.\d+\.\d+\S*)\n$/m.exec(endOf(entry))?.[1];
}

/** Reads only the end, because a part of a string keeps the whole string in memory. */
function endOf(file: string): string {
  const descriptor = openSync(file, 'r');
  try {
    const end = Buffer.alloc(200);
    const start = Math.max(0, fstatSync(descriptor).size - end.length);
    return end.toString('latin1', 0, readSync(descriptor, end, 0, end.length, start));
  } finally {
    closeSync(descriptor);
  }
}

function versionOfSources(): string {
  const { version } = JSON.parse(readFileSync(join(programRoot(), 'package.json'), 'utf8')) as { version: string };
  return `${version}+sources`;
}

/** The entry of the bundle in a checkout, a release or an npm package. */
export function entryIn(directory: string): string {
  return join(directory, 'dist/trireme.mjs');
}
