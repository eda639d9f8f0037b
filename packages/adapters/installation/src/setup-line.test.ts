import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { installationPaths } from './releases.ts';
import { recordFirstCommand, setupLine } from './setup-line.ts';

it.each([
  { first: '', sudoUser: '', expected: './trireme' },
  { first: '', sudoUser: 'ada', expected: 'sudo ./trireme' },
  { first: 'trireme', sudoUser: 'ada', expected: 'sudo trireme' },
  { first: 'npx trireme', sudoUser: '', expected: 'npx trireme' },
])('the installed command tells a new machine to run $expected', ({ first, sudoUser, expected }) => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-setup-line-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const release = join(installationPaths(root).releases, '0.3.0-1a2b');
  mkdirSync(release, { recursive: true });
  vi.stubEnv('SUDO_USER', sudoUser);
  vi.stubEnv('TRIREME_COMMAND', first);
  recordFirstCommand('/home/ada/trireme', root);

  // The user runs setup again, with the command that it has installed.
  vi.stubEnv('TRIREME_COMMAND', 'trireme');
  recordFirstCommand(release, root);
  expect(setupLine('TOKEN', '10.0.0.1:6443', root)).toBe(
    `echo TOKEN | ${expected} setup --join 10.0.0.1:6443 --token-file -`,
  );
});
