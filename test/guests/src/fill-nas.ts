import { chmodSync, copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyProgram, lastReleaseCommit } from '@trireme/machines';
import { releasedProgram } from '@trireme/programs';
import { writeDatabaseImage } from './database.ts';

/** Stands for the script of a checkout, which would install packages. */
const launcher = `#!/bin/sh
TRIREME_ROOT=$(dirname -- "$(readlink -f -- "$0")")
export TRIREME_ROOT
exec sh "$TRIREME_ROOT/launch.sh" "$TRIREME_ROOT/node" "$TRIREME_ROOT/dist/trireme.mjs" "$@"
`;

/** The programs on /mnt/nas. The last two are this checkout, as two builds. */
const programs = {
  'trireme-old': () => ({ build: 'old', source: releasedProgram(lastReleaseCommit) }),
  'trireme-first': () => ({ build: 'first' }),
  'trireme-new': () => ({ build: 'new' }),
};

/** Makes the directory that the guests have as /mnt/nas, with the programs and the image of the database. */
export async function fillNas(nas: string): Promise<void> {
  mkdirSync(nas);
  chmodSync(nas, 0o777);
  for (const [name, copy] of Object.entries(programs)) {
    copyProgram(join(nas, name), copy());
    copyFileSync(process.execPath, join(nas, name, 'node'));
    writeFileSync(join(nas, name, 'trireme'), launcher, { mode: 0o755 });
  }
  await writeDatabaseImage(nas);
}

/** Chooses the program that `./trireme` starts in all guests. */
export function offerProgram(nas: string, name: keyof typeof programs): void {
  rmSync(join(nas, 'download'), { force: true });
  symlinkSync(name, join(nas, 'download'));
}
