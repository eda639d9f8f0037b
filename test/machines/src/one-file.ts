import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '@trireme/programs';
import { expect, onTestFinished } from 'vitest';
import type { Machine } from './machine.ts';

const checkout = join(import.meta.dirname, '../../..');

/** The start of a command line for the installed file. The home is on the machine's own disk. */
export const oneFile = 'env HOME=/var/lib /usr/local/bin/trireme';

/** Builds the single executable, and puts it into /var/lib/download with its checksum and the install script. */
export async function downloadOneFile(machine: Machine): Promise<void> {
  cpSync(process.env.TRIREME_ONE_FILE ?? (await build()), machine.path('/var/lib/download'), { recursive: true });
}

export const installOneFile = 'env HOME=/var/lib sh /var/lib/download/install.sh /var/lib/download';

async function build(): Promise<string> {
  const output = mkdtempSync(join(tmpdir(), 'trireme-one-file-'));
  onTestFinished(() => rmSync(output, { recursive: true }));
  const built = await run(process.execPath, [join(checkout, 'tools/pack/one-file/cli.ts'), output]);
  expect(built).toMatchObject({ code: 0 });
  return output;
}

/** Until its next boot, the machine has neither the checkout nor a Node.js on PATH. */
export async function removeNode(machine: Machine): Promise<void> {
  await machine.type(['mount', '-t', 'tmpfs', 'tmpfs', checkout]);
  const hide = 'IFS=:; for each in $PATH; do [ ! -f "$each/node" ] || mount --bind /dev/null "$each/node"; done';
  await machine.type(['sh', '-c', hide]);
  expect((await machine.run('node --version')).code).not.toBe(0);
}
