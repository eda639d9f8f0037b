import { existsSync } from 'node:fs';
import { canRunContainers, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-firewalls';

/** The firewall's files are copies that only this machine sees. */
async function copyConfiguration(machine: Machine, name: string): Promise<void> {
  await machine.type(`cp -a /etc/${name} /var/lib/etc-${name}`);
  await machine.type(`mount --bind /var/lib/etc-${name} /etc/${name}`);
}

const firewalls = {
  ufw: {
    reload: 'ufw reload',
    async enable(machine: Machine) {
      await copyConfiguration(machine, 'ufw');
      await machine.type('ufw --force reset');
      await machine.type('ufw --force enable');
    },
  },
  firewalld: {
    reload: 'firewall-cmd --reload',
    async enable(machine: Machine) {
      await copyConfiguration(machine, 'firewalld');
      await machine.type('mkdir -p /run/dbus');
      await machine.type('dbus-daemon --system --nopidfile');
      machine.start('firewalld --nofork --nopid --log-target console');
      await eventually(
        'firewalld runs',
        async () => (await machine.run('firewall-cmd --state')).code === 0 || undefined,
      );
    },
  },
};

describe.skipIf(!canRunContainers('tests with firewalls')).each(Object.entries(firewalls))(
  'beside %s',
  (name, firewall) => {
    // `install --for-tests` leaves firewalld out, because its package switches the firewall on.
    const isInstalled = existsSync(`/usr/sbin/${name}`);

    it.runIf(isInstalled)('up brings a node to Ready, and down removes its rules', async () => {
      const [laptop] = (await createMachines(clusterName, 'laptop')) as [Machine];
      const down = `./trireme down --grace-period 0 --purge --name ${clusterName}`;
      onTestFinished(async () => void (await laptop.run(down)));
      await firewall.enable(laptop);
      await laptop.type(`./trireme up --name ${clusterName} --members 1 --nodes 1`);
      await laptop.type(down);
      expect(await laptop.type('nft list ruleset')).not.toMatch(/trireme/i);
    });

    it.runIf(isInstalled)(
      'pods reach DNS and the API, and other machines only after the remedy of check host',
      async () => {
        const [server, other] = (await createMachines(clusterName, 'server', 'other')) as [Machine, Machine];
        await firewall.enable(server);
        server.start(`./trireme server --cluster-name ${clusterName}`);
        const token = await eventually('the server runs', async () => {
          return /trireme\.agent\.\S+/.exec((await server.run('./trireme token')).stdout)?.[0];
        });
        server.start(`./trireme agent --join ${server.address} --token ${token} --log-dir /var/lib/log`);
        await server.type('./trireme kubectl run pod --image=busybox:1.36 -- sleep 3600');
        await server.type(`./trireme kubectl wait pod pod --for=condition=Ready ${waitLimit}`);
        const connect = () =>
          server.run('./trireme kubectl exec pod -- nc -w 2 kubernetes.default.svc.cluster.local 443 -e true');
        await eventually('the pod connects', async () => (await connect()).code === 0 || undefined);
        await server.type(firewall.reload);
        expect(await connect()).toMatchObject({ code: 0 });

        const fromOutside = async () =>
          (await other.run(`curl -sk --connect-timeout 1 https://${server.address}:6443/livez`)).stdout;
        expect(await fromOutside()).toBe('');
        const check = async () => {
          const { checks } = JSON.parse((await server.run('./trireme check host --json')).stdout);
          return (checks as { check: string; status: string; remedy: string }[]).filter(
            ({ check, status }) => status === 'obstacle' && check !== 'disk',
          );
        };
        const obstacles = await check();
        expect(obstacles).toMatchObject([{ check: 'firewall' }]);
        await server.type(`true | ${obstacles[0]?.remedy}`);
        expect(await fromOutside()).toBe('ok');
        expect(await check()).toEqual([]);
      },
    );
  },
);
