import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, canUseS3, eventually, s3Credentials, s3ServerArgs, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { database, inDatabase } from './database.ts';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-backup';
const title = 'tests of backups on machines';

async function refusal(machine: Machine, line: string): Promise<string> {
  const { code, stderr } = await machine.run(line);
  expect(code, stderr).toBe(1);
  return stderr;
}

describe.skipIf(!canRunContainers(title) || !canUseS3(title))('a cluster with a repository', () => {
  it('comes back with its claims after the loss of all machines, and from its last server', async () => {
    const [m1, m2, nas] = (await createSystemdMachines(clusterName, 'm1', 'm2', 'nas')) as [Machine, Machine, Machine];
    mkdirSync(join(nas.disk, 's3/bucket'), { recursive: true });
    const startS3 = () => nas.start(`rclone ${s3ServerArgs(`${nas.address}:9000`, '/var/lib/s3').join(' ')}`);
    startS3();
    await eventually('S3 listens', async () => nas.log().includes(':9000') || undefined);
    writeFileSync(m1.path('/etc/s3.env'), s3Credentials);
    const repository = `--backup-repository s3:http://${nas.address}:9000/bucket --backup-credentials-file /etc/s3.env`;
    await m1.type(`./trireme setup --cluster-name ${clusterName} --ingress off ${repository}`);
    writeFileSync(join(m1.disk, 'db.yaml'), database);
    await m1.type('trireme kubectl apply -f /var/lib/db.yaml');
    for (const words of ['cp /etc/hostname /data/rows', 'chown 999 /data/rows', 'chmod 710 /data /data/rows'])
      await inDatabase(m1, words);
    await eventually('the claim is saved', () => m1.type('trireme backup save-claim default/data-db-0'));
    expect(await refusal(m1, 'trireme backup restore-claim default/data-db-0')).toContain('in use by the pod db-0');
    await m1.type('trireme backup save /var/lib/saved');
    copyFileSync(join(m1.disk, 'saved'), join(m2.disk, 'saved'));
    writeFileSync(join(m2.disk, 'passphrase'), await m1.type('trireme backup passphrase'));
    await m1.wipeDisk();

    // Another name and another address.
    await m2.type('./trireme backup restore /var/lib/saved --passphrase-file /var/lib/passphrase');
    await m2.type('./trireme setup');
    await m2.type('trireme node remove m1');
    await eventually('the claim is restored', () => m2.type('trireme backup restore-claim default/data-db-0'));
    // The garbage collector would take a minute.
    await m2.type('trireme kubectl delete pod db-0 --force --ignore-not-found');
    const facts = 'stat -c %n:%a:%u /data /data/rows';
    const expected = '/data:710:0\n/data/rows:710:999\n';
    expect(await inDatabase(m2, facts)).toBe(expected);

    // A node that has lost its volumes fetches them before their pods start, and these wait while the repository is away.
    await Promise.all([m2.powerOff(), nas.powerOff()]);
    await nas.powerOn();
    rmSync(join(m2.disk, 'trireme/agent/nodes/m2/kubelet/persistent-volumes'), { recursive: true });
    await m2.powerOn();
    await eventually('the pod waits', async () =>
      (await m2.type('trireme kubectl get events'))
        .match(/FailedMount .* is missing\. Backup: .* trireme volume accept /)
        ?.at(0),
    );
    await m2.type('trireme kubectl run other --image trireme.local/busybox -- sleep 9999');
    await m2.type(`trireme kubectl wait --for=condition=Ready pod/other ${waitLimit}`);
    startS3();
    expect(await inDatabase(m2, facts)).toBe(expected);
    await eventually(
      'the loss is shown',
      async () => /VolumeRestored .* Later writes are lost/.exec(await m2.type('trireme kubectl get events'))?.[0],
    );
    await m2.type('trireme volume accept default/data-db-0');

    await m1.powerOn();
    const line = (await m2.type('trireme token')).split('\n')[0]?.replace('trireme server', 'trireme setup');
    await m1.type(`${line} --runtime simulated --ingress off`);
    await eventually('both vote', async () => (await m2.type('trireme member list')).match(/voter/g)?.[1]);
    expect(await refusal(m2, 'trireme recover --yes')).toContain('needs no recovery');
    await m1.powerOff();
    expect(await refusal(m2, 'trireme recover')).toContain('nothing was changed');
    expect(await m2.type('trireme recover --yes')).toMatch(
      /trireme node remove m1\n.*\necho trireme\.server\..* setup --join/,
    );
    await m2.type('trireme kubectl create configmap after');
    await m1.powerOn();
    await eventually('m1 stays out', async () => /start the member in .*it was removed/.exec(m1.log())?.[0]);
  });
});
