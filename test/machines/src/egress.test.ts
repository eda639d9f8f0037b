import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, type Done, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-egress';
const [dnsAddress, webAddress] = ['203.0.113.53', '203.0.113.80'];
const internet = `${process.execPath} test/machines/src/internet.ts`;

const firewall = `table inet filter {
  chain forward {
    type filter hook forward priority filter; policy drop;
  }
}
`;

/** A machine with a loopback resolver and one neighbour, which stands for the whole internet. */
async function connect(outside: Machine, laptop: Machine): Promise<void> {
  for (const address of [dnsAddress, webAddress]) await outside.type(`ip address add ${address}/32 dev lo`);
  outside.start(`${internet} ${dnsAddress} web.example ${webAddress} web`);
  await laptop.type(`ip route add default via ${outside.address}`);
  laptop.start(`${internet} 127.0.0.53 web.example ${webAddress}`);
  writeFileSync(join(laptop.disk, 'resolv.conf'), 'nameserver 127.0.0.53\n');
  await laptop.type('mount --bind /var/lib/resolv.conf /etc/resolv.conf');
  // As Docker sets it, and as an administrator may want it.
  await laptop.type('iptables -P FORWARD DROP');
  writeFileSync(join(laptop.disk, 'firewall'), firewall);
  await laptop.type('nft -f /var/lib/firewall');
  await eventually('the simulated internet is ready', async () =>
    /the web is ready/.test(outside.log()) ? true : undefined,
  );
}

/** The example of the guide to the network. The first server of the zone is dead. */
async function checkCustomDns(
  outside: Machine,
  kubectl: (words: string) => Promise<string>,
  laptop: Machine,
): Promise<void> {
  const [dead, alive] = ['203.0.113.54', '203.0.113.55'];
  await outside.type(`ip address add ${alive}/32 dev lo`);
  outside.start(`${internet} ${alive} wiki.corp.example ${webAddress}`);
  const silence = `table inet dead {\n chain in { type filter hook prerouting priority 0; ip daddr ${dead} counter drop; }\n}\n`;
  await outside.run('nft -f -', { input: silence });
  const data = {
    hosts: '192.168.1.20 nas.lan',
    zones: `corp.example ${dead} ${alive}:53`,
    rewrites: 'api.example.com kubernetes.default.svc.cluster.local\n*.old.example *.corp.example',
  };
  const input = JSON.stringify({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'trireme-dns', namespace: 'kube-system' },
    data,
  });
  expect(await laptop.run(`./trireme kubectl --name ${clusterName} apply -f -`, { input })).toMatchObject({ code: 0 });
  const resolve = (name: string): Promise<string> => kubectl(`exec pod-1 -- nslookup -type=a ${name}.`);
  expect(await eventually('the host', () => resolve('nas.lan'))).toContain('Address: 192.168.1.20');
  expect(await resolve('api.example.com')).toContain('Address: 10.96.0.1\n');
  expect(await resolve('wiki.corp.example')).toContain(`Address: ${webAddress}`);
  expect(await outside.type('nft list table inet dead')).not.toContain('packets 0 ');
  expect(await resolve('wiki.old.example')).toContain(`Address: ${webAddress}`);
}

describe.skipIf(!canRunContainers('tests on several machines'))('egress of a cluster on one machine', () => {
  it('is open to pods of all nodes, beside firewalls too, and closed with --egress off', async () => {
    const all = await createMachines(clusterName, 'internet', 'laptop');
    const [outside, laptop] = all as [Machine, Machine];
    onTestFinished(
      async () => void (await laptop.run(`./trireme down --grace-period 0 --purge --name ${clusterName}`)),
    );
    await connect(outside, laptop);
    const kubectl = (words: string): Promise<string> => laptop.type(`./trireme kubectl --name ${clusterName} ${words}`);
    const up = (flags = ''): Promise<string> =>
      laptop.type(`env -u TRIREME_EGRESS ./trireme up --name ${clusterName}${flags}`);
    const fetchFrom = (pod: string, url: string): Promise<Done> =>
      laptop.run(`./trireme kubectl --name ${clusterName} exec ${pod} -- timeout 10 wget -q -O - ${url}`);
    const pods = ['pod-1', 'pod-2'];

    await up(' --members 1 --nodes 2 --egress on');
    for (const [index, pod] of pods.entries()) {
      const node = JSON.stringify({ spec: { nodeName: `node-${index + 1}` } });
      await kubectl(`run ${pod} --image=busybox:1.36 --overrides=${node} -- sleep 3600`);
    }
    await kubectl('create service externalname elsewhere --external-name web.example');
    await kubectl(`wait pod ${pods.join(' ')} --for=condition=Ready ${waitLimit}`);
    // In both directions, because each node has its own rules.
    const addresses = (await kubectl(`get pods ${pods.join(' ')} -o jsonpath={.items[*].status.podIP}`)).split(' ');
    for (const [index, pod] of pods.entries())
      expect(await kubectl(`exec ${pod} -- ping -c 1 -W 5 ${addresses[1 - index]}`)).toContain('1 packets received');
    for (const pod of pods) {
      for (const host of [webAddress, 'web.example', 'elsewhere']) {
        const page = { code: 0, stdout: `seen from outside: ${laptop.address}\n` };
        expect(await fetchFrom(pod, `http://${host}/`), `${pod} to ${host}`).toMatchObject(page);
      }
    }

    await checkCustomDns(outside, kubectl, laptop);

    await laptop.type(`./trireme down --grace-period 0 --name ${clusterName}`);
    await up(' --egress off');
    await laptop.type(`./trireme down --grace-period 0 --name ${clusterName}`);
    await up();
    // The command fails if no member answers within a second.
    const status = (): Promise<string> => laptop.type(`./trireme status --name ${clusterName}`);
    expect(await eventually('the status', status)).toContain('Egress is off');
    await kubectl(`wait pod ${pods.join(' ')} --for=condition=Ready ${waitLimit}`);
    const queries = (): number => all.flatMap(({ log }) => log().match(/^query/gm) ?? []).length;
    const before = queries();
    for (const pod of pods) {
      for (const host of [webAddress, 'web.example', 'elsewhere']) {
        expect((await fetchFrom(pod, `http://${host}/`)).code, `${pod} to ${host}`).not.toBe(0);
      }
    }
    expect([before > 0, queries()]).toEqual([true, before]);
    const ruleset = (): Promise<string> => laptop.type('nft list ruleset');
    expect(await ruleset()).toMatch(/trireme/i);
    await kubectl('run other --image=registry.example/other:1');
    await eventually('the pull is refused', async () => {
      const events = await kubectl('get events --field-selector involvedObject.name=other');
      return events.includes('egress of this cluster is off') ? true : undefined;
    });
    await laptop.type(`./trireme down --grace-period 0 --name ${clusterName}`);
    expect(await ruleset()).not.toMatch(/trireme/i);
  });
});
