import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createSystemdMachines, type Machine } from './machines.ts';

const setup = './trireme setup --runtime simulated --timeout 5m';

async function statusSays(machine: Machine, text: RegExp): Promise<void> {
  await eventually(`status says ${text}`, async () => {
    const { stdout, stderr } = await machine.run('trireme status');
    return text.test(stdout + stderr) || undefined;
  });
}

async function joinLine(machine: Machine): Promise<string> {
  return `${(await machine.type('trireme token')).split('\n')[0]?.replace('sudo ', '')} --runtime simulated --timeout 5m`;
}

const precious = (machine: Machine) =>
  eventually('the cluster has its data', () => machine.type('trireme kubectl get configmap precious'));

describe.skipIf(!canRunContainers('tests on several machines'))('a machine that was set up', () => {
  it('waits for its data disk, refuses an older copy, and takes a restored backup', async () => {
    const [m1] = (await createSystemdMachines('e2e-missing', 'm1')) as [Machine];
    const [disk, away, old] = ['ssd', 'away', 'old'].map((name) => join(m1.disk, name)) as [string, string, string];
    const reboot = async (change: () => void): Promise<void> => {
      await m1.powerOff();
      change();
      await m1.powerOn();
    };
    await m1.type(`${setup} --cluster-name e2e-missing --data-dir /var/lib/ssd`);
    await m1.type('trireme kubectl create configmap precious');
    await m1.type('trireme backup passphrase | tee /var/lib/passphrase');
    await m1.type('trireme backup save /var/lib/backup.tar.age');

    await reboot(() => {
      cpSync(disk, old, { recursive: true, filter: (path) => !path.endsWith('.sock') });
      renameSync(disk, away);
      mkdirSync(disk);
    });
    await eventually(
      'both wait',
      async () =>
        (/agent of this machine waits/.test(m1.log()) && /server of this machine waits/.test(m1.log())) || undefined,
    );
    await statusSays(m1, /member m1 .*not in \/var\/lib\/ssd\/server\. Mount.*\n.*node m1/);
    expect((await m1.run('trireme setup')).stderr).toContain('Nothing was changed');
    expect(readdirSync(disk)).toEqual([]);
    renameSync(away, disk);
    await precious(m1);

    await reboot(() => {
      rmSync(disk, { recursive: true });
      renameSync(old, disk);
    });
    await statusSays(m1, /replaced by an older copy/);

    await reboot(() => rmSync(disk, { recursive: true }));
    await m1.type('trireme backup restore /var/lib/backup.tar.age --passphrase-file /var/lib/passphrase');
    await precious(m1);
    await m1.type('trireme setup --timeout 5m');
    await m1.type(`trireme kubectl wait --for=condition=Ready node/m1 ${waitLimit}`);
  });

  it('does not run beside its original if it is a copy', async () => {
    const [m1, m2, copy] = (await createSystemdMachines('e2e-copy', 'm1', 'm2', 'copy')) as [Machine, Machine, Machine];
    await m1.type(`${setup} --cluster-name e2e-copy`);
    await m1.type('trireme kubectl create configmap precious');
    await m2.type(await joinLine(m1));
    await m2.type('trireme setup --node-name m2 --timeout 5m');
    await Promise.all([m2.powerOff(), copy.wipeDisk()]);
    for (const suffix of ['', '.system']) execFileSync('cp', ['-a', m2.disk + suffix, copy.disk + suffix]);
    await m2.powerOn();
    await precious(m2);
    await eventually('the kubelet of m2 listens', async () => (await m2.type('ss -Hltn sport = :10250')) || undefined);

    await copy.powerOn();
    await statusSays(copy, /member m2 already runs at https:\/\/10\.0\.0\.2.*node m2 already runs at 10\.0\.0\.2/s);
    await copy.type('trireme uninstall --yes');
    expect(await m1.type('trireme member list')).toMatch(/^m2 .*10\.0\.0\.2/m);
    await m1.type('trireme kubectl get node m2');
  });
});
