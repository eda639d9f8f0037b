import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { releaseFiles } from '@trireme/adapter-installation';
import { bundledProgram } from '@trireme/programs';

export const lastReleaseCommit = '40684a1a';

export interface ProgramCopy {
  /** The part of the copy's version after the plus sign. */
  readonly build: string;
  /** JavaScript that the copy runs first. */
  readonly code?: string;
  /** The directory of an earlier copy. Default: this checkout. */
  readonly source?: string;
}

/** Copies the program to the directory `target`, as another build. */
export function copyProgram(target: string, { build, code = '', source }: ProgramCopy): void {
  for (const [path, from] of releaseFiles(source ?? dirname(dirname(bundledProgram())))) {
    mkdirSync(dirname(join(target, path)), { recursive: true });
    copyFileSync(from, join(target, path));
  }
  const entry = join(target, 'dist/trireme.mjs');
  writeFileSync(entry, `${code}\n${readFileSync(entry, 'utf8').replace(/\+\S+\n$/, `+${build}\n`)}`);
}
