import { commandOfUnit } from '@trireme/adapter-installation';
import { expect, it } from 'vitest';
import { unitOfProcess, withRelease } from './service-launcher.ts';

const process = {
  command: ['/usr/bin/node', '/my checkout/dist/trireme.mjs'],
  env: { TRIREME_ROOT: '/my checkout' },
  workingDirectory: '/root',
  cgroups: '',
};

it.each([
  [
    ['--join', 'a:1', '--token', 'secret', '--name', 'server'],
    ['--join', 'a:1', '--name', 'server'],
  ],
  [['--token=secret', '--token-file', '-'], []],
  [
    ['--token-file', '/etc/token'],
    ['--token-file', '/etc/token'],
  ],
])('makes a service of the flags %j, and moves it to the installed release', (flags, kept) => {
  const unit = unitOfProcess('server', { ...process, flags }, '/etc/trireme/server.env');
  expect(commandOfUnit(unit)).toEqual([...process.command, 'server', ...kept]);
  const moved = withRelease(unit, 'server');
  expect(commandOfUnit(moved)).toEqual(['/opt/trireme/current/trireme', 'server', ...kept]);
  expect(moved).not.toContain('checkout');
});

it('leaves a process of another unit alone', () => {
  const other = { ...process, flags: [], env: { SYSTEMD_EXEC_PID: '7' }, cgroups: '0::/system.slice/k8s.service\n' };
  expect(() => unitOfProcess('agent', other, '')).toThrow('it runs in k8s.service');
});
