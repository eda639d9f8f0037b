import { expect, it } from 'vitest';
import { createMachinePower } from './machine-power.ts';

const [systemd, enabled] = ['/run/systemd/system', '/etc/systemd/system/multi-user.target.wants/trireme-agent.service'];
const order = { id: 'run', type: 'reboot', bootId: 'first' } as const;

function createNode({ files = [systemd, enabled], pid = process.pid, bootId = 'first', code = 0, stdout = '' }) {
  const calls: string[] = [];
  const power = createMachinePower('node', {
    exists: (path) => files.includes(path),
    bootId: () => bootId,
    async run(_, args) {
      if (args[0] === 'show') return { code: 0, stdout: `MainPID=${pid}\n`, stderr: '' };
      calls.push(args.join(' '));
      return { code, stdout, stderr: 'refused' };
    },
  });
  return { power, calls };
}

it('obeys a repeated order once', async () => {
  const { power, calls } = createNode({});
  await Promise.all([power.obey(order), power.obey(order)]);
  expect([calls, (await power.state()).isStopping]).toEqual([['--no-block reboot'], true]);
});

it.each([
  ['after a boot', { bootId: 'second' }, 'another boot'],
  ['without systemd', { files: [enabled] }, 'does not run as'],
  ["for a node of up beside the machine's service", { pid: process.pid * 10 }, 'does not run as'],
  ['for a disabled service', { files: [systemd] }, 'systemctl enable'],
])('refuses %s', async (_, system, text) => {
  const { power, calls } = createNode(system);
  await expect(power.obey(order)).rejects.toThrow(text);
  expect(calls).toEqual([]);
});

it('forgets an order that systemd refuses', async () => {
  const { power } = createNode({ code: 1 });
  await expect(power.obey(order)).rejects.toThrow('refused');
  expect(power.taken()).toBeUndefined();
});

it.each([
  ['/etc/debian_version', 1, '', false],
  ['/run/reboot-required', 0, '', true],
  ['/run/reboot-needed', 0, '', true],
  ['/etc/system-release', 0, '', false],
  ['/etc/system-release', 1, 'Reboot is required', true],
  ['/etc/system-release', 1, '', expect.stringContaining('ended with 1')],
])('knows the need with %s, if dnf answers %i "%s"', async (file, code, stdout, isNeeded) => {
  expect(await createNode({ files: [file], code, stdout }).power.need()).toEqual({ isNeeded });
});
