import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type GuideStep, masked, stepsOf } from './guide.ts';
import { type Shell, startShell } from './shell.ts';

const root = join(import.meta.dirname, '../../..');

export function readGuide(name: string): readonly GuideStep[] {
  return stepsOf(readFileSync(join(root, 'docs/guides', name), 'utf8'));
}

/**
 * Makes a test of each step of a guide and runs all steps in one shell. A guide that starts a cluster with `up` must
 * name it demo. `TRIREME_PROGRAM` selects another program than this checkout's.
 */
export function follow(chosen: readonly GuideStep[]): void {
  let shell: Shell;
  let directory: string;
  let broken = false;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'guide-'));
    symlinkSync(process.env.TRIREME_PROGRAM ?? join(root, 'trireme'), join(directory, 'trireme'));
    shell = startShell(directory);
  });
  afterAll(async () => {
    if (existsSync(join(directory, '.trireme/demo'))) await shell.run('./trireme down --purge --name demo');
    shell.end();
    rmSync(directory, { recursive: true, force: true });
  });
  for (const { section, line, commands, prints } of chosen) {
    it(`line ${line}, ${section || 'at the beginning'}`, async () => {
      expect(broken, 'a step before this one failed').toBe(false);
      broken = true;
      const { code, stdout, stderr } = await shell.run(commands);
      if (process.env.TRIREME_VERBOSE) process.stderr.write(`\n--- line ${line}\n${stdout}\n`);
      expect(code, `${commands}\n${stdout}${stderr}`).toBe(0);
      if (prints !== undefined) expect(masked(stdout)).toBe(masked(prints));
      broken = false;
    });
  }
}
