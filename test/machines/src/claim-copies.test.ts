import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually, hasPrograms, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { database } from './database.ts';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-claims';
const title = 'tests of the copies of claims';

describe.skipIf(!canRunContainers(title) || !hasPrograms(title, 'restic'))('a deleted claim', () => {
  it('returns with its data by undelete, and by restore-claim after it was created again', async () => {
    const [m1] = (await createSystemdMachines(clusterName, 'm1')) as [Machine];
    const kubectl = (words: string) => m1.type(`trireme kubectl -n shop ${words}`);
    const inPod = (words: string) => eventually(words, () => kubectl(`exec db-0 -- busybox ${words}`));
    const save = () => eventually('the claim is saved', () => m1.type('trireme backup save-claim shop/data-db-0'));
    await m1.type(
      `./trireme setup --cluster-name ${clusterName} --ingress off --backup-repository /var/lib/repository`,
    );
    writeFileSync(join(m1.disk, 'db.yaml'), database);
    await kubectl('create namespace shop');
    await kubectl('apply -f /var/lib/db.yaml');
    await inPod('touch /data/rows');
    await save();
    await eventually('status shows the copy', async () =>
      /shop\/data-db-0 +m1 +\w+ ago/.exec(await m1.type('trireme status'))?.at(0),
    );

    await kubectl('delete namespace shop');
    expect(await m1.type('trireme undelete namespace/shop --yes')).toMatch(/filled before its pods start/);
    expect(await inPod('ls /data')).toBe('rows\n');

    await save();
    await kubectl('delete statefulset/db pvc/data-db-0');
    await kubectl('apply -f /var/lib/db.yaml');
    await inPod('touch /data/other');
    await save();
    await kubectl('scale statefulset/db --replicas 0');
    await kubectl(`wait --for=delete pod/db-0 ${waitLimit}`);
    const refusal = await m1.run('trireme backup restore-claim shop/data-db-0');
    expect([refusal.code, refusal.stderr.match(/\((present|former)\)/g)]).toEqual([
      1,
      ['(present)', '(former)', '(former)'],
    ]);
    const plan = await m1.type('trireme undelete pvc/data-db-0 -n shop');
    const command = /trireme backup restore-claim .*/.exec(plan)?.[0] ?? plan;
    expect(refusal.stderr).toContain(command);
    await m1.type(command);
    await kubectl('scale statefulset/db --replicas 1');
    expect(await inPod('ls /data')).toBe('rows\n');
  });
});
