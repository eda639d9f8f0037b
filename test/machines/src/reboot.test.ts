import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { canRunContainers, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createSystemdMachines, type Machine } from './machines.ts';
import { laptopKubeconfig, startWriter } from './start-writer.ts';
import { haltFile } from './systemd/service.ts';

/** Switches a machine off, or off and on, when its systemd has halted. Returns the growing list of these events. */
function actAsFirmware(machines: readonly Machine[]): readonly string[] {
  const events: string[] = [];
  let isOver = false;
  const watching = machines.map(async (machine) => {
    for (; !isOver; await sleep(200)) {
      const verb = existsSync(machine.path(haltFile)) && readFileSync(machine.path(haltFile), 'utf8');
      if (!verb) continue;
      await machine.powerOff();
      events.push(`${verb} ${machine.name}`);
      if (verb === 'poweroff') return;
      await machine.powerOn();
    }
  });
  onTestFinished(async () => {
    isOver = true;
    await Promise.all(watching);
  });
  return events;
}

/** Servers on m1 to m3, and nodes with pods on m1 and n1. */
async function startCluster(name: string) {
  const all = await createSystemdMachines(name, 'm1', 'm2', 'm3', 'n1', 'laptop');
  const [m1, m2, m3, n1, laptop] = all as [Machine, Machine, Machine, Machine, Machine];
  await m1.type(`./trireme setup --cluster-name ${name}`);
  const join = async (role: string) =>
    `--join 10.0.0.1:6443 --token ${(await m1.type(`./trireme token create --role ${role}`)).trim()}`;
  for (const machine of [m2, m3]) await machine.type(`./trireme service install server ${await join('server')}`);
  await n1.type(`./trireme setup ${await join('agent')}`);
  const kubectl = (words: string) => m2.type(`./trireme kubectl ${words}`);
  await kubectl('apply -f examples/hello.yaml');
  await kubectl(`rollout status deployment/hello ${waitLimit}`);
  const fromAfar = async (words: string) => {
    const done = await laptop.run(`./trireme ${words} --kubeconfig ${laptopKubeconfig}`, { timeoutMs: 600_000 });
    if (process.env.TRIREME_VERBOSE) console.log(`${words}\n${done.stdout}${done.stderr}`);
    return done;
  };
  return { m1, m2, m3, n1, kubectl, fromAfar, events: actAsFirmware(all), expectNoLostWrite: startWriter(laptop, m1) };
}

describe.skipIf(!canRunContainers('tests on several machines'))('the machines of a cluster', () => {
  it('reboot once each if they need it, when all start the command at once', async () => {
    const { m1, m2, m3, n1, kubectl, fromAfar, events, expectNoLostWrite } = await startCluster('e2e-reboot');
    expect((await fromAfar('reboot --if-needed')).stdout).toContain('no machine to reboot');
    for (const machine of [m1, m2, m3, n1]) writeFileSync(machine.path('/run/reboot-required'), '');
    expect((await fromAfar('reboot --if-needed --dry-run')).stdout).toContain('1. n1: evict');
    for (const machine of [m1, m2, m3, n1]) machine.start('./trireme reboot --if-needed');
    await eventually('the first machine reboots', async () => events[0]);
    expect(await fromAfar('reboot --status')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('Rebooted: n1'),
    });
    expect(n1.log()).toContain('only a node');
    expect([m1, m2, m3].map(({ log }) => log()).join()).toContain('Following it');
    expect(events.toSorted()).toEqual(['reboot m1', 'reboot m2', 'reboot m3', 'reboot n1']);
    expect((await kubectl('get nodes')).match(/ Ready /g)).toHaveLength(2);
    for (const { path } of [m1, m2, m3])
      expect(readdirSync(path('/etc/systemd/system')).join()).not.toContain('trireme-upgrade');
    await expectNoLostWrite();
  });

  it('shut down in order, and return in another with the same pods', async () => {
    const { m1, m2, m3, n1, kubectl, fromAfar, events, expectNoLostWrite } = await startCluster('e2e-shutdown');
    const pods = await kubectl('get pods -o name');
    expect((await fromAfar('shutdown')).stderr).toContain('add --yes');
    await m3.type('systemctl disable trireme-server');
    expect((await fromAfar('shutdown --yes')).stderr).toContain('member m3 would not start at boot');
    await m3.type('systemctl enable trireme-server');
    expect(await fromAfar('shutdown --yes')).toMatchObject({ code: 0 });
    await eventually('all are off', async () => events[3]);
    expect(events[0]).toBe('poweroff n1');
    for (const { log } of [m1, n1]) expect(log()).toContain('stopped the pods');
    for (const machine of [n1, m3, m1, m2]) await machine.powerOn();
    await eventually('the pods are ready', () => kubectl(`wait pods --all --for=condition=Ready ${waitLimit}`));
    expect(await kubectl('get pods -o name')).toBe(pods);
    await eventually('a reboot could begin', async () => (await fromAfar('reboot --dry-run')).code === 0 || undefined);
    await expectNoLostWrite();
  });

  it('never obey a cluster of up, and reboot alone only with consent', async () => {
    const [m1] = (await createSystemdMachines('e2e-alone', 'm1')) as [Machine];
    const events = actAsFirmware([m1]);
    const refusalOf = async (words: string) => (await m1.run(`./trireme ${words}`)).stderr;
    await m1.type('./trireme up --name guest --members 1 --nodes 1 --runtime simulated');
    writeFileSync(m1.path('/run/guest'), await m1.type('./trireme kubeconfig --print --name guest'));
    for (const words of ['reboot --allow-downtime', 'shutdown --yes --force']) {
      expect(await refusalOf(`${words} --name guest`)).toContain('no machines of its own');
      expect(await refusalOf(`${words} --kubeconfig /run/guest`)).toMatch(/does not run as|no machines of its own/);
    }
    await m1.type('./trireme down --name guest');
    rmSync(m1.path('/var/lib/home'), { recursive: true });
    await m1.type('./trireme setup --cluster-name e2e-alone --runtime simulated');
    expect(await refusalOf('reboot')).toContain('add --allow-downtime');
    expect(events).toEqual([]);
    await m1.run('./trireme reboot --allow-downtime');
    expect(await eventually('the run ends', () => m1.type('./trireme reboot --status'))).toContain('Rebooted: m1');
    expect(events).toEqual(['reboot m1']);
  });
});
