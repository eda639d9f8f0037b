import { readFileSync } from 'node:fs';
import { canRunContainers, type Done, eventually, hasCommit, releasedProgram } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { copyProgram } from './copy-program.ts';
import { canRunLastRelease, lastVersion, startLastRelease } from './last-release.ts';
import { createSystemdMachines, type Machine } from './machines.ts';
import { laptopKubeconfig, startWriter } from './start-writer.ts';

const commits = { '0.1': '168eefb', '0.2': '66b303d' } as const;
const hasHistory = Object.values(commits).every(hasCommit);
if (!hasHistory)
  console.warn(
    'The tests of upgrades are skipped: this clone lacks the commits of 0.1 and 0.2. Run git fetch --unshallow',
  );

const remote = `--kubeconfig ${laptopKubeconfig}`;

/** Three servers of an old release, a node beside the first and one on a machine of its own, and a laptop that writes all the time. */
async function startOldCluster(release: keyof typeof commits) {
  const machines = await createSystemdMachines('e2e-old', 'm1', 'm2', 'm3', 'n1', 'laptop');
  const [m1, m2, m3, n1, laptop] = machines as [Machine, Machine, Machine, Machine, Machine];
  const directory = releasedProgram(commits[release]);
  const old = `env TRIREME_ROOT=${directory} node ${directory}/dist/trireme.mjs`;
  // 0.1 has no services, so it runs as its guide says: in a terminal.
  const start = async (machine: Machine, line: string) =>
    release === '0.1' ? machine.start(`${old} ${line}`) : machine.type(`${old} service install ${line}`);
  await start(m1, 'server --cluster-name e2e-old');
  await eventually('the first server is ready', async () => (m1.log().includes(' ready ') ? true : undefined));
  const [server, agent] = (await m1.type(`${old} token`)).match(/trireme\.(server|agent)\.\S+/g) ?? [];
  for (const machine of [m2, m3]) await start(machine, `server --join 10.0.0.1:6443 --token ${server}`);
  for (const machine of [m1, n1])
    await start(machine, `agent --join 10.0.0.1:6443 --token ${agent} --runtime simulated`);
  const expectNoLostWrite = startWriter(laptop, m1);
  /** The versions of all members and nodes, once they are ready. */
  const versions = () =>
    eventually('all members and nodes are ready', async () => {
      const { members, nodes } = JSON.parse(await laptop.type(`./trireme status ${remote} -o json`));
      const ready = [...members, ...nodes].filter((part) => part.ready || part.state === 'ready');
      return ready.length === 5 ? [...new Set(ready.map((part) => part.version))] : undefined;
    });
  expect(await versions()).toEqual(['0.1 or 0.2']);
  const kubectl = (line: string) => m1.type(`./trireme kubectl ${line}`);
  return {
    ...{ m1, m2, m3, laptop, old, versions, kubectl, expectNoLostWrite },
    /** Runs the command on each machine that the last run names. */
    async upgradeMachineByMachine(): Promise<void> {
      let machine: Machine | undefined = n1;
      const visited: string[] = [];
      while (machine && visited.length < 8) {
        const { code, stdout, stderr }: Done = await machine.run('./trireme upgrade');
        if (code !== 0) expect(stdout + stderr).toContain('Nothing was restarted: followers come first');
        visited.push(stdout + stderr);
        if (process.env.TRIREME_VERBOSE) console.log(stdout + stderr);
        machine = machines.find(({ address }) => (stdout + stderr).includes(`(${address})`));
      }
      expect(visited[0]).toContain('Nothing was restarted');
      expect(visited.at(-1)).toContain('All members and nodes run');
    },
  };
}

/** This program as another build in the machine's directory /var/lib/BUILD. It runs `code` first. */
function putBuild(machine: Machine, build: string, code = ''): string {
  copyProgram(machine.path(`/var/lib/${build}`), { build, code });
  return `/var/lib/${build}`;
}

describe.skipIf(!canRunContainers('tests of upgrades') || !hasHistory)('upgrade', () => {
  it('takes a cluster of 0.1 to this release and back, where it reads all that was written meanwhile', async () => {
    const { m1, laptop, versions, kubectl, upgradeMachineByMachine, expectNoLostWrite } = await startOldCluster('0.1');
    await upgradeMachineByMachine();
    expect(await versions()).toEqual([expect.stringMatching(/^\d+\.\d+\.\d+\+/)]);
    await kubectl('create secret generic meanwhile --from-literal=key=value');
    await kubectl('create service clusterip first --tcp=80 --clusterip=10.96.0.77');
    expect((await m1.run('./trireme certificate rotate-ca')).stderr).toContain('upgrade --finalize');

    expect(await laptop.run(`./trireme upgrade --rollback ${remote}`)).toMatchObject({
      code: 0,
    });
    expect(await versions()).toEqual(['0.1 or 0.2']);
    expect(await kubectl('get secret meanwhile -o jsonpath={.data.key}')).toBe(btoa('value'));
    await expect(kubectl('create service clusterip second --tcp=80 --clusterip=10.96.0.77')).rejects.toThrow(
      'already allocated',
    );
    await expectNoLostWrite();
  });

  it('takes a cluster of 0.2 to this release for good, and further from a laptop', async () => {
    const { m1, m2, m3, laptop, old, versions, upgradeMachineByMachine, expectNoLostWrite } =
      await startOldCluster('0.2');
    await upgradeMachineByMachine();
    const [version] = await versions();
    expect((await laptop.type(`./trireme member list ${remote}`)).split(version)).toHaveLength(4);

    await laptop.type(`./trireme upgrade --finalize ${remote}`);
    expect((await m1.run('./trireme upgrade --rollback')).stderr).toContain('the upgrade is finalized');
    await m3.type('systemctl stop trireme-server');
    expect((await m3.run(`${old} server`)).stderr).toContain('its format 6 is not that of this version');
    await m3.type('systemctl start trireme-server');
    const token = (await m1.type('./trireme token create --role server')).trim();
    expect(
      (await laptop.run(`${old} server --data-dir /var/lib/old --join 10.0.0.1:6443 --token ${token}`)).stderr,
    ).toContain('cannot read');
    await versions();

    const broken = putBuild(
      laptop,
      'broken',
      "if (process.argv[2] === 'server' && process.getBuiltinModule('os').hostname() === 'm3') throw new Error('a bug');",
    );
    const failed = await laptop.run(`./trireme upgrade --to ${broken} ${remote}`);
    expect(failed.stdout).toMatch(/FAILED: member m3: .*Error: a bug/);
    expect(failed.stderr).toContain('The upgrade failed and went back');
    expect(await versions()).toEqual([version]);
    await expectNoLostWrite();

    laptop.start(`./trireme upgrade --to ${putBuild(laptop, 'next')} ${remote}`);
    await eventually('the upgrade has begun', async () =>
      /restarting with \S+\+next/.test(laptop.log()) ? true : undefined,
    );
    await laptop.powerOff();
    await eventually(
      'all run the next build',
      async () => (await m2.type('./trireme status')).match(/\+next$/gm)?.length === 5 || undefined,
    );
    expect(readFileSync(m1.path('/var/lib/trireme/server/logs/audit.log'), 'utf8')).toContain('trireme.dev/sha256');
  });
});

it.runIf(canRunLastRelease())('goes back to the last release, which reads all that was written meanwhile', async () => {
  const { m1, versions, expectNothingLost } = await startLastRelease('e2e-rollback');
  await m1.type('./trireme upgrade');
  await m1.type('trireme upgrade --rollback');
  expect(await versions()).toEqual([expect.stringMatching(lastVersion)]);
  await expectNothingLost();
});
