import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import type { PinnedProgram } from '@trireme/target';
import type { Home } from '../home.ts';

/** `processName`: 'server-1'. */
export function readPinnedProgram(home: Home, processName: string): PinnedProgram | undefined {
  return readJsonFile<PinnedProgram>(join(directoryOf(home), `${processName}.json`));
}

/** Takes effect at the next start of the process. */
export function pinProgram(home: Home, processName: string, program: PinnedProgram): void {
  mkdirSync(directoryOf(home), { recursive: true, mode: 0o700 });
  writeFileDurably(join(directoryOf(home), `${processName}.json`), JSON.stringify(program), 0o600);
}

export function unpinPrograms(home: Home): void {
  rmSync(directoryOf(home), { recursive: true, force: true });
}

function directoryOf(home: Home): string {
  return join(home.run, 'programs');
}
