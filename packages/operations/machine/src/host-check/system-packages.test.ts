import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { installWithApt, installWithDnf } from './system-packages.ts';

/** A machine whose package lists are locked at the first call. */
function machineWith(busyboxStatus: string) {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-apt-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const programs = {
    'apt-get': `echo "$*" >> ${directory}/calls
      [ -e ${directory}/free ] || { touch ${directory}/free; echo 'E: Could not get lock /var/lib/apt/lists/lock' >&2; exit 100; }
      case "$*" in *download*) touch busybox-static_1_all.deb ;; esac`,
    dnf: 'echo "Error: Unable to find a match: $*" >&2; exit 1',
    'dpkg-query': `printf '${busyboxStatus}'`,
    'dpkg-deb': 'test -f "$2" && mkdir -p "$3/usr/bin" && echo static > "$3/usr/bin/busybox"',
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${directory}${delimiter}${process.env.PATH}`);
  const busyboxPath = join(directory, 'lib/busybox');
  const install = async (...names: readonly string[]) => {
    await installWithApt(names, () => undefined, { busyboxPath, retryMs: 1 });
    const calls = readFileSync(join(directory, 'calls'), 'utf8').trim().split('\n');
    expect(calls.filter((call) => !call.startsWith('-o DPkg::Lock::Timeout=600 '))).toEqual([]);
    return calls.map((call) => call.split(' ').slice(2).join(' '));
  };
  return { install, busyboxPath };
}

const install = 'install -y --no-install-recommends --no-remove';

it('waits for the lock of apt, and allows it to remove nothing', async () => {
  const calls = await machineWith('not-installed').install('runc', 'busybox-static');
  expect(calls).toEqual(['update', 'update', `${install} runc busybox-static`]);
});

it('unpacks the static busybox beside an installed busybox, which its package would replace', async () => {
  const machine = machineWith('installed');
  const calls = await machine.install('runc', 'busybox-static');
  expect(calls.slice(2)).toEqual([`${install} runc`, 'download busybox-static']);
  expect(readFileSync(machine.busyboxPath, 'utf8')).toBe('static\n');
  expect(statSync(machine.busyboxPath).mode & 0o777).toBe(0o755);
});

it('adds the advice on repositories to a failure of dnf', async () => {
  machineWith('not-installed');
  await expect(installWithDnf(['containerd.io'], () => undefined, 'Add the repositories')).rejects.toThrow(
    /^dnf install failed \(exit 1\):\n.*: install -y \S+ containerd.io\nAdd the repositories$/,
  );
});

it('goes on if dnf has no busybox', async () => {
  machineWith('not-installed');
  const lines: string[] = [];
  await installWithDnf(['busybox'], (line) => lines.push(line), '');
  expect(lines.at(-1)).toBe('busybox is not available');
});
