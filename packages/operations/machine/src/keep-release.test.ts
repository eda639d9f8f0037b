import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { switchRelease } from '@trireme/adapter-installation';
import { thisVersion } from '@trireme/adapter-supervisor';
import { memberProcessTable, memberRecordFile } from '@trireme/membership/node';
import { expect, it, onTestFinished } from 'vitest';
import { findEarlierStart } from './machine-parts.ts';
import { installService } from './one-service.ts';

const unitPath = 'etc/systemd/system/trireme-server.service';

function createMachine({ hasData = true } = {}) {
  const root = mkdtempSync(join(tmpdir(), 'trireme-machine-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  if (hasData) write(memberRecordFile('data'), JSON.stringify({ formatVersion: 1, id: '1', name: 'm1' }));
  const putProgram = (directory: string, version?: string): void => {
    write(`${directory}/dist/trireme.mjs`, version ? `\n// trireme ${version}\n` : '');
    write(`${directory}/trireme`, '');
  };
  const request = { part: 'server', token: undefined, line: 'ARGUMENTS', print: false, start: true } as const;
  return {
    root,
    write,
    unit: () => readFileSync(join(root, unitPath), 'utf8'),
    install: (flags = {}) =>
      installService(
        { root, isAdministrator: true, systemctl: undefined },
        { ...request, ...flags, dataDir: join(root, 'data') },
      ),
    putRelease(version: string): void {
      putProgram('opt/trireme/releases/one', version);
      switchRelease('one', root);
    },
    runCheckout(version?: string): void {
      putProgram('checkout', version);
      write(unitPath, `ExecStart=/bin/node ${root}/checkout/dist/trireme.mjs server --name m1\n`);
    },
  };
}

it.each(['0.3.0+1a2b3c4d', `${thisVersion()}.other`])(
  'leaves the installed release %s, and names its command',
  (version) => {
    const { root, putRelease, install } = createMachine();
    putRelease(version);
    expect(install).toThrow(`it runs Trireme ${version}, and this program is ${thisVersion()}`);
    expect(install).toThrow(
      `run: ./trireme upgrade\nTo keep the release, run: ${root}/opt/trireme/current/trireme ARGUMENTS`,
    );
  },
);

it('leaves a unit that starts another checkout', () => {
  const { root, runCheckout, install, unit } = createMachine();
  runCheckout('0.3.0+1a2b3c4d');
  expect(install).toThrow(`run: ${root}/checkout/trireme ARGUMENTS`);
  runCheckout();
  expect(install).toThrow(/0\.1 or 0\.2.*on each machine, and then repeat this command: \.\/trireme upgrade$/s);
  expect(unit()).toContain('/checkout/');
});

it('replaces a program that is gone, and any program of a machine that has not joined', () => {
  const [joined, fresh] = [createMachine(), createMachine({ hasData: false })];
  for (const { runCheckout } of [joined, fresh]) runCheckout('0.3.0+1a2b3c4d');
  rmSync(join(joined.root, 'checkout'), { recursive: true });
  for (const { install, unit } of [joined, fresh]) {
    install();
    expect(unit()).not.toContain('/checkout/');
  }
});

it.each([
  ['0.5.0+later', '0.5.0+later'],
  [undefined, '0.3 or older'],
])('refuses data that %s has used last, if its program is gone or overwritten', (version, text) => {
  const [uninstalled, overwritten] = [createMachine(), createMachine()];
  overwritten.runCheckout(thisVersion());
  for (const { write, install } of [uninstalled, overwritten]) {
    const ranWith = (version: string | undefined) =>
      write(memberProcessTable('data'), JSON.stringify({ supervisor: { version }, processes: [] }));
    ranWith(version);
    expect(install).toThrow(`last used by Trireme ${text}`);
    install({ allowsOtherRelease: true });
    ranWith(thisVersion());
    install();
  }
});

it('starts the installed release if that is this program, so that upgrades reach the service', () => {
  const { root, putRelease, install, unit } = createMachine();
  putRelease(thisVersion());
  install();
  expect(unit()).toContain(`\nExecStart=${root}/opt/trireme/current/trireme server\n`);
});

it('finds the flags of a unit that an upgrade has moved to the installed release', () => {
  const { root, write } = createMachine();
  write(unitPath, 'ExecStart=/opt/trireme/current/trireme server --data-dir data\nWorkingDirectory=-/srv\n');
  expect(findEarlierStart('server', '/none', root)).toMatchObject({ flags: ['--data-dir', 'data'], directory: '/srv' });
});
