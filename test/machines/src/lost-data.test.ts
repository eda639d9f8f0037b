import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const dataOf = ({ disk }: Machine, ...path: string[]): string => join(disk, 'trireme/server', ...path);
const kubectl = (machine: Machine, words: string): Promise<string> => machine.type(`./trireme kubectl ${words}`);
const joinLine = async (machine: Machine): Promise<string> =>
  (await machine.type('./trireme token')).split('\n')[0] ?? '';

/** A server writes its process table when it is ready. */
async function start(machine: Machine, line = './trireme server'): Promise<void> {
  const table = dataOf(machine, 'run/server.json');
  rmSync(table, { force: true });
  machine.start(line);
  await eventually(`${machine.name} is ready`, async () => existsSync(table) || undefined);
}

async function crash(...machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) {
    const { supervisor, processes } = JSON.parse(readFileSync(dataOf(machine, 'run/server.json'), 'utf8'));
    const pids = [supervisor, ...processes].flatMap(({ pid }) => pid ?? []);
    await machine.run(`kill -9 ${pids.join(' ')}`);
  }
}

async function refusal(machine: Machine, line: string): Promise<string> {
  const { code, stderr } = await machine.run(line);
  expect(code, stderr).toBe(1);
  return stderr;
}

describe.skipIf(!canRunContainers('tests on several machines'))('servers that were joined by hand', () => {
  it('never become two clusters, whatever the first one has lost', async () => {
    const machines = await createMachines('e2e-lost-data', 's1', 's2', 's3');
    const [s1, s2, s3] = machines as [Machine, Machine, Machine];
    await start(s1);
    await crash(s1);
    const early = join(s1.disk, 'early');
    cpSync(dataOf(s1), early, { recursive: true, filter: (path) => !path.endsWith('.sock') });
    await start(s1);
    const first = await joinLine(s1);
    for (const machine of [s2, s3]) await start(machine, first);
    await kubectl(s1, 'create configmap precious');
    await eventually('all three vote', async () =>
      (await s1.type('./trireme member list')).match(/voter/g)?.length === 3 ? true : undefined,
    );
    const line = await joinLine(s2);

    await crash(s1);
    for (const name of ['log', 'state']) rmSync(dataOf(s1, name), { recursive: true });
    expect(await refusal(s1, './trireme server')).toMatch(
      /it has lost data \(missing or unreadable: log\/\).*trireme token/,
    );

    rmSync(dataOf(s1), { recursive: true });
    mkdirSync(dataOf(s1, 'pki'), { recursive: true });
    copyFileSync(dataOf(s2, 'pki/cluster-secrets.json'), dataOf(s1, 'pki/cluster-secrets.json'));
    expect(await refusal(s1, './trireme server')).toContain('missing or unreadable: log/, member.json');

    // On an empty disk it cannot know better than to create a cluster. The line that joins must then not seem to work.
    rmSync(dataOf(s1), { recursive: true });
    await start(s1);
    await crash(s1);
    expect(await refusal(s1, line)).toContain('belongs to another cluster than the token');

    // A copy from the time when it was alone is whole, so only the others can tell.
    rmSync(dataOf(s1), { recursive: true });
    cpSync(early, dataOf(s1), { recursive: true });
    // It leads alone before it hears them. Otherwise it would follow their leader, and catch up.
    for (const { address } of [s2, s3]) await s1.type(`ip route add blackhole ${address}`);
    await start(s1);
    for (const { address } of [s2, s3]) await s1.type(`ip route del blackhole ${address}`);
    await eventually('s1 ends', async () => /replaced by an older copy.*INFO +ending/s.exec(s1.log())?.[0]);
    await eventually('s1 has ended', async () => (await s1.run('pgrep -f trireme.mjs')).code === 1 || undefined);
    expect(await refusal(s1, './trireme server')).toContain('its data is older than what it had acknowledged');

    await start(s1, line);
    expect(await kubectl(s1, 'get configmap precious -o name')).toBe('configmap/precious\n');
    expect((await s1.type('./trireme member list')).match(/^s\d/gm)?.sort()).toEqual(['s1', 's2', 's3']);
    await eventually(
      'the join is in the audit log',
      async () =>
        /"trireme.dev\/member":"s1".*"trireme.dev\/removed-member-ids":"1"/.exec(
          readFileSync(dataOf(s2, 'logs/audit.log'), 'utf8'),
        )?.[0],
    );
  });

  it('come back from a snapshot on another machine, and from the last member', async () => {
    const machines = await createMachines('e2e-restore', 's1', 's2');
    const [s1, s2] = machines as [Machine, Machine];
    const secret = 'get secret db -o jsonpath={.data.password}';
    await start(s1, './trireme server --service-cidr 10.77.0.0/16');
    await kubectl(s1, 'create secret generic db --from-literal=password=abc');
    await s1.type('./trireme store snapshot save /var/lib/backup.db');
    const restore = './trireme store snapshot restore /var/lib/backup.db';
    expect(await refusal(s1, `${restore} --cluster trireme`)).toContain('a running member uses it');
    copyFileSync(join(s1.disk, 'backup.db'), join(s2.disk, 'backup.db'));
    copyFileSync(dataOf(s1, 'pki/cluster-secrets.json'), join(s2.disk, 'secrets.json'));
    await crash(s1);
    rmSync(dataOf(s1), { recursive: true });

    expect(await refusal(s2, `${restore} --data-dir /var/lib/trireme/server`)).toContain('--cluster-secrets FILE');
    await s2.type(`${restore} --data-dir /var/lib/trireme/server --cluster-secrets /var/lib/secrets.json`);
    await start(s2);
    expect(await kubectl(s2, secret)).toBe('YWJj');
    expect(await kubectl(s2, 'create service clusterip web --tcp=80 -o jsonpath={.spec.clusterIP}')).toMatch(
      /^10\.77\./,
    );
    await start(s1, await joinLine(s2));
    await eventually('both vote', async () =>
      (await s1.type('./trireme member list')).match(/voter/g)?.length === 2 ? true : undefined,
    );

    await crash(s1, s2);
    await s1.type('./trireme store recover --data-dir /var/lib/trireme/server --force-new-cluster');
    await start(s1);
    expect(await kubectl(s1, secret)).toBe('YWJj');
  });
});
