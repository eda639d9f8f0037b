import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import { expect, it } from 'vitest';
import { database, inDatabase } from './database.ts';
import { canRunLastRelease, lastProgram } from './last-release.ts';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-volumes';

it.runIf(canRunLastRelease())(
  'a volume keeps its data over upgrades and a move, and is never replaced in silence',
  async () => {
    const [m1] = (await createSystemdMachines(clusterName, 'm1')) as [Machine];
    const kubectl = (line: string) => m1.type(`trireme kubectl ${line}`);
    const rows = () => inDatabase(m1, 'cat /data/rows');
    const identity = () => kubectl('get pv -o jsonpath={.items[0].metadata.annotations.trireme\\.dev/volume-id}');
    const scale = async (replicas: number): Promise<void> => {
      await kubectl(`scale statefulset/db --replicas ${replicas}`);
      if (replicas === 0)
        await eventually('db-0 is gone', async () => (await kubectl('get pods -o name')) === '' || undefined);
    };
    await m1.type(`${lastProgram()} setup --cluster-name ${clusterName} --ingress off`);
    writeFileSync(join(m1.disk, 'db.yaml'), database);
    await kubectl('apply -f /var/lib/db.yaml');
    await inDatabase(m1, 'cp /etc/hostname /data/rows');
    await scale(0);

    // The volume gets its identity without a pod, and keeps it while the former release runs again.
    await m1.type('./trireme upgrade --allow-downtime');
    const id = await eventually('the volume has an identity', async () => (await identity()) || undefined);
    await m1.type('./trireme upgrade --rollback --allow-downtime');
    await scale(1);
    expect(await rows()).toBe('db-0\n');
    await m1.type('./trireme upgrade --allow-downtime');

    // /var/log is another mount, so mv copies each file.
    await m1.type('systemctl disable --now trireme-agent trireme-server');
    await m1.powerOff();
    await m1.powerOn();
    await m1.type('mkdir /var/log/ssd');
    await m1.type('mv /var/lib/trireme/server /var/lib/trireme/agent /var/log/ssd/');
    await m1.type('trireme setup --data-dir /var/log/ssd');
    expect([await rows(), await identity()]).toEqual(['db-0\n', id]);

    await scale(0);
    await m1.type([
      'sh',
      '-c',
      'cd /var/log/ssd/agent/nodes/m1/kubelet/persistent-volumes && for each in */; do rm -r $each; mkdir $each; done',
    ]);
    await scale(1);
    const remedy = 'trireme volume accept default/data-db-0 --empty';
    await eventually(
      'why names the remedy',
      async () => (await m1.run('trireme why pod/db-0')).stdout.includes(remedy) || undefined,
    );
    expect((await m1.run('trireme status')).stdout).toMatch(/default\/data-db-0.*is missing/s);
    expect((await m1.run('trireme volume accept default/data-db-0')).stderr).toContain('add --empty');
    await m1.type(remedy);
    expect(await inDatabase(m1, 'ls /data')).toBe('');
    expect((await m1.run('trireme status')).stdout).not.toContain('is missing');
  },
);
