import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { canRunContainers, eventually } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { copyProgram } from './copy-program.ts';
import { canRunLastRelease, lastProgram, lastVersion } from './last-release.ts';
import type { Machine } from './machine.ts';
import { createNetwork } from './network.ts';

/** A server with a node, and a node on a machine of its own. Their disks forget unsynced writes at a power cut. */
async function startCluster(clusterName: string, program = './trireme') {
  const network = await createNetwork(clusterName);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail')
      console.error(network.machines.map(({ log }) => log().slice(-6000)).join('\n---\n'));
    await network.close();
  });
  const m1 = await network.add('m1', { systemd: true, diskImage: true });
  const n1 = await network.add('n1', { systemd: true, diskImage: true });
  await m1.type(`${program} setup --cluster-name ${clusterName} --runtime simulated`);
  const token = (await m1.type('./trireme token create --role agent')).trim();
  await n1.type(`${program} setup --join 10.0.0.1:6443 --token ${token} --runtime simulated`);
  /** Of the member, and of the nodes m1 and n1, once all are ready. */
  const versions = (): Promise<readonly string[]> =>
    eventually('all members and nodes are ready', async () => {
      const { members, nodes } = JSON.parse(await m1.type('./trireme status -o json'));
      const ready = [...members, ...nodes].filter((part) => (part.ready && !part.problem) || part.state === 'ready');
      return ready.length >= 3 ? ready.slice(0, 3).map((part) => part.version) : undefined;
    });
  /** This program as another build, which runs `code` first. */
  const putBuild = async (build: string, code = ''): Promise<string> => {
    copyProgram(m1.path(`/var/lib/${build}`), { build, code });
    await m1.type('sync -f /var/lib');
    return `./trireme upgrade --allow-downtime --to /var/lib/${build}`;
  };
  return { network, m1, n1, versions, putBuild };
}

const resumeUnits = (machine: Machine) =>
  readdirSync(machine.path('/etc/systemd/system')).filter((name) => name.startsWith('trireme-upgrade'));

/** Code for a build that never becomes ready in this part of this machine, and says that it was started. */
const hangsAt = (part: string, { name }: Machine): string =>
  `if (process.argv[2] === '${part}' && process.getBuiltinModule('os').hostname() === '${name}') {
    console.error('on trial');
    await new Promise((resolve) => setTimeout(resolve, 3000));
    throw new Error('a bug');
  }`;

async function cutDuringTrial(machine: Machine): Promise<void> {
  await eventually('the new program is on trial', async () => machine.log().includes('on trial') || undefined);
  await machine.powerOff();
  await machine.powerOn();
  expect(resumeUnits(machine)).toHaveLength(1);
  await eventually('the boot has ended the trial', async () => resumeUnits(machine).length === 0 || undefined);
}

/** Writes a copy of this Node.js that states a later version, and returns that version. */
function writeLaterNodeJs(file: string): string {
  const { node: version } = process.versions;
  const later = version.replace(/^\d\d/, '99');
  const bytes = readFileSync(process.execPath);
  // The machine code has the version in pieces of four bytes.
  const piece = version.slice(0, 4);
  for (let at = bytes.indexOf(piece); at >= 0; at = bytes.indexOf(piece, at + 1)) bytes.write('99', at);
  writeFileSync(file, bytes, { mode: 0o755 });
  return later;
}

describe.skipIf(!canRunContainers('tests of upgrades'))('an upgrade', () => {
  it('goes back by itself after a power cut under a broken program, and the next one finishes', async () => {
    const { m1, n1, versions, putBuild } = await startCluster('e2e-cut');
    const before = await versions();
    m1.start(await putBuild('server', hangsAt('server', m1)));
    await cutDuringTrial(m1);
    expect(await versions()).toEqual(before);

    const failed = m1.run(await putBuild('agent', hangsAt('agent', n1)));
    await cutDuringTrial(n1);
    expect((await failed).stderr).toContain('The upgrade failed and went back');
    expect(await versions()).toEqual(before);

    await m1.type(await putBuild('next'));
    for (const machine of [m1, n1]) await machine.powerOff();
    for (const machine of [m1, n1]) await machine.powerOn();
    expect(await versions()).toEqual(Array(3).fill(expect.stringMatching(/\+next$/)));
    expect(readFileSync(m1.path('/etc/systemd/system/trireme-agent.service'), 'utf8')).toContain('/current/trireme');
  });

  it('leaves out a dead and a foreign node, and takes a pre-release to the dead one when it is back', async () => {
    const { m1, n1, versions, putBuild } = await startCluster('e2e-skip');
    const node = {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'virtual' },
      status: { nodeInfo: { kubeletVersion: 'v1.37.3' } },
    };
    writeFileSync(m1.path('/var/lib/node.json'), JSON.stringify(node));
    await m1.type('./trireme kubectl create -f /var/lib/node.json');
    const upgrade = await putBuild('next');
    const entry = m1.path('/var/lib/next/dist/trireme.mjs');
    writeFileSync(entry, readFileSync(entry, 'utf8').replace(/\+next\n$/, '-rc.1+next\n'));
    await n1.powerOff();
    expect((await m1.run(upgrade)).stderr).toMatch(/Nothing was restarted: node n1 .*--skip-node n1\n/);
    expect(await m1.type(`${upgrade} --skip-node n1`)).toContain('Left out: n1');
    await n1.powerOn();
    await versions();
    await m1.type(upgrade);
    expect(await versions()).toEqual(Array(3).fill(expect.stringMatching(/-rc\.1\+next$/)));
  });
});

it.runIf(canRunLastRelease())('an upgrade from a laptop brings Node.js to machines of the last release', async () => {
  const { network, m1, n1, versions } = await startCluster('e2e-nodejs', lastProgram());
  const laptop = await network.add('laptop', { systemd: true });
  copyFileSync(m1.path('/var/lib/trireme/server/admin.kubeconfig'), laptop.path('/var/lib/kubeconfig'));
  copyProgram(laptop.path('/var/lib/next'), { build: 'next' });
  const later = writeLaterNodeJs(laptop.path('/var/lib/next/node'));
  const upgrade = './trireme upgrade --allow-downtime --kubeconfig /var/lib/kubeconfig';
  const nodeJs = () => Promise.all([m1, n1].map(({ type }) => type('/opt/trireme/current/node --version')));
  const said = await laptop.type(`${upgrade} --to /var/lib/next`);
  expect(said.match(/restarting with \S+ on Node.js/g)).toHaveLength(3);
  expect(await nodeJs()).toEqual(Array(2).fill(`v${later}\n`));
  await laptop.type(`${upgrade} --rollback`);
  expect(await versions()).toEqual(Array(3).fill(expect.stringMatching(lastVersion)));
  expect(await nodeJs()).toEqual(Array(2).fill(`${process.version}\n`));
});
