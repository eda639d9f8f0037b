import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { canRunContainers } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { copyProgram } from './copy-program.ts';
import { consoleBlocks, followGuide } from './follow-guide.ts';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-guide';
const guide = readFileSync(join(import.meta.dirname, '../../../docs/guides/three-machines.md'), 'utf8');

describe.skipIf(!canRunContainers('the guide to three machines'))('the guide to three machines', () => {
  it('runs as printed', async () => {
    const nas = mkdtempSync(join(tmpdir(), 'trireme-nas-'));
    onTestFinished(() => rmSync(nas, { recursive: true, force: true }));
    copyProgram(join(nas, 'trireme-new'), { build: 'new' });
    const machines = await createSystemdMachines(clusterName, 'm1', 'm2', 'm3');
    const [m1] = machines as [Machine];
    const named = (name: string) => machines.find((each) => each.name === name) as Machine;
    // Control groups have the cluster's name, and other tests run on the same kernel.
    mkdirSync(m1.path('/etc/trireme'));
    writeFileSync(m1.path('/etc/trireme/config.yaml'), `cluster-name: ${clusterName}\n`);

    const outputs = await followGuide(consoleBlocks(guide).flat(), {
      run: (name, command) =>
        named(name).run('sh', { input: `${command.replace('sudo ', 'SUDO_USER=ada ').replaceAll('/mnt/nas', nas)}\n` }),
      async replaceDisk(name) {
        await named(name).wipeDisk();
        await named(name).powerOn();
      },
    });

    // Three members and three nodes after the upgrade.
    expect(outputs.get('m1$ sudo trireme status')?.match(/^m\d .*\+new\b/gm)).toHaveLength(6);
    for (const { path } of machines)
      expect(['/opt/trireme', '/var/lib/trireme', '/etc/trireme'].filter((each) => existsSync(path(each)))).toEqual([]);
  });
});
