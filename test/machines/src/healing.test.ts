import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const count = (machine: Machine, text: string): number => machine.log().split(text).length - 1;

/** Starts a server, and waits until it logs the text once more. */
async function start(machine: Machine, line = './trireme server', text = 'INFO  ready'): Promise<void> {
  const before = count(machine, text);
  machine.start(line);
  await eventually(`${machine.name} logs "${text}"`, async () => count(machine, text) > before || undefined);
}

async function reboot(machine: Machine, address = machine.address): Promise<void> {
  await machine.powerOff();
  await machine.setAddress(address);
  await machine.powerOn();
}

/** Waits until the machines are exactly the voters, at their present addresses. */
async function untilListed(machines: readonly Machine[]): Promise<void> {
  const wanted = machines.map(({ name, address }) => `${name} ${address}`).join();
  await eventually(`the voters are ${wanted}`, async () => {
    const rows = [
      ...((await machines[0]?.type('./trireme member list')) ?? '').matchAll(/^(\S+) .*\/\/(.+):\d+ .*\bvoter\b/gm),
    ];
    return (
      rows
        .map(([, name, address]) => `${name} ${address}`)
        .sort()
        .join() === wanted || undefined
    );
  });
}

describe.skipIf(!canRunContainers('tests on several machines'))('servers', () => {
  it('heal after a wrong clock, a full disk and new addresses, and rotate two keys at once', async () => {
    const machines = await createMachines('e2e-healing', 's1', 's2', 's3');
    const [s1, s2, s3] = machines as [Machine, Machine, Machine];
    await start(s1);

    await reboot(s1);
    writeFileSync(join(s1.disk, 'ahead.cjs'), 'const { now } = Date; Date.now = () => now() + 400 * 86_400_000;');
    await start(s1, 'env NODE_OPTIONS=--require=/var/lib/ahead.cjs ./trireme server');
    await reboot(s1);
    await start(s1);
    expect(s1.log()).toContain("this machine's clock is behind, or was ahead");
    const [line = ''] = (await s1.type('./trireme token')).split('\n');
    await Promise.all([s2, s3].map((machine) => start(machine, line)));
    await untilListed(machines);

    // The address changes under a running server, which ends, so that its service would start it again.
    await s2.setAddress('10.0.0.22');
    await eventually('s2 ends', async () => count(s2, 'INFO  ending') || undefined);
    expect(s2.log()).toContain('has changed from 10.0.0.2 to 10.0.0.22');
    await reboot(s2);
    await start(s2);
    await untilListed(machines);

    for (const [at, machine] of machines.entries()) await reboot(machine, `10.0.0.${101 + at}`);
    await Promise.all(machines.map((machine) => start(machine, './trireme server', 'INFO  serving')));
    expect(s1.log()).toContain('member find ADDRESS');
    expect((await s1.run('./trireme member find s2')).stderr).toContain('"s2" is no IP address');
    await s1.type(`./trireme member find ${s2.address} ${s3.address}`);
    await untilListed(machines);

    await s1.type('./trireme certificate rotate-ca --overlap 1h');
    await s1.type('./trireme certificate rotate-service-account-key --overlap 1h');
    await eventually('both new keys sign', async () =>
      (await s1.type('./trireme certificate status')).match(/step 2 of 2/g)?.length === 2 ? true : undefined,
    );

    await s3.wipeDisk();
    await reboot(s3, '10.0.0.33');
    await s3.type('mount -t tmpfs -o size=300m tmpfs /var/lib');
    const [again = ''] = (await s1.type('./trireme token')).split('\n');
    const remedy = /\.\/trireme member remove \d+/.exec((await s3.run(again)).stderr)?.[0];
    await s1.type(remedy ?? 'false');
    await start(s3, again);
    await untilListed(machines);

    // The supervisor writes its table when the controllers end.
    const table = () =>
      s3.type('cat /var/lib/trireme/server/run/server.json').then((text) => JSON.parse(text).processes[0]);
    const { pid } = await eventually('the controllers run', table);
    await s3.run('dd if=/dev/zero of=/var/lib/filler bs=1M');
    await s3.type(`kill -9 ${pid}`);
    await eventually('s3 notices', async () => count(s3, 'cannot write the table of processes') || undefined);
    await s1.type('./trireme kubectl create configmap while-full');
    await s3.type('rm /var/lib/filler');
    await eventually('the table is written', async () => (await table()).restarts || undefined);
    await s3.type('./trireme kubectl get configmap while-full');
    expect(s3.log()).not.toMatch(/^\s+at /m);
  });
});
