import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessTable } from '@trireme/adapter-supervisor';
import { hostPort } from '@trireme/base';
import { canRunContainers, eventually, hasPrograms, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-wireguard';
const what = 'WireGuard between machines';
const secret = 'the-secret-page';
const hasIpv6 = existsSync('/proc/net/if_inet6');

/** The packets on the machine's link while `work` runs, as text. */
async function captured(machine: Machine, work: () => Promise<unknown>): Promise<string> {
  const before = machine.log().length;
  const until = (text: string) => eventually(text, async () => machine.log().slice(before).includes(text) || undefined);
  machine.start('tcpdump -i eth0 -n -l -A -Z root --immediate-mode not port 6443 and not port 10250');
  await until('listening on eth0');
  await work();
  // Packets are printed in order, so this one is the last.
  await machine.run('busybox nc -w 1 10.0.0.1 9');
  await until('10.0.0.1.9:');
  await machine.type(`kill ${(await machine.type('pidof tcpdump')).trim()}`);
  return machine.log().slice(before);
}

describe.skipIf(!canRunContainers(what) || !hasPrograms(what, 'wg', 'wireguard-go', 'tcpdump'))(what, () => {
  it('encrypts the traffic of pods, and sends nothing in plain text while a tunnel is missing', async () => {
    const [first, second] = (await createMachines(clusterName, 'one', 'two')) as [Machine, Machine];
    for (const [i, machine] of hasIpv6 ? [first, second].entries() : []) {
      await machine.type(`ip address add fd00:1::${i + 1}/64 dev eth0 nodad`);
    }
    const ranges = hasIpv6 ? ' --pod-cidr 10.244.0.0/16,fd00:244::/56 --service-cidr 10.96.0.0/16,fd00:96::/112' : '';
    first.start(`./trireme server --cluster-name ${clusterName}${ranges}`);
    const lines = await eventually('the member has its tokens', () => first.type('./trireme token'));
    // The disk of this machine may be nearly full.
    const agentLine = `${lines.split('\n').find((line) => line.includes(' agent '))} --eviction-hard 'nodefs.available<1Mi'`;
    const kubectl = (words: string): Promise<string> => first.type(`./trireme kubectl ${words}`);
    // Packets without a better route would leave by these.
    await first.type(`ip route add default via ${second.address}`);
    await second.type(`ip route add default via ${first.address}`);
    for (const machine of [first, second]) {
      machine.start(`${agentLine} --node-routes wireguard`);
      await eventually('the node exists', () => kubectl(`get node ${machine.name}`));
      const command = ['sh', '-c', `echo ${secret} >/tmp/index.html; seq 20000 >/tmp/long; httpd -f -h /tmp`];
      const containers = [{ name: 'web', image: 'trireme.local/busybox', command }];
      const pod = {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: machine.name, labels: { app: machine.name } },
        spec: { nodeName: machine.name, containers },
      };
      await first.run('./trireme kubectl create -f -', { input: JSON.stringify(pod) });
    }
    await kubectl('expose pod one --port 80 --type NodePort');
    await kubectl(`wait pod one two --for=condition=Ready ${waitLimit}`);
    const podIp = await kubectl('get pod one -o jsonpath={.status.podIP}');
    const lastIp = await kubectl('get pod one -o jsonpath={.status.podIPs[-1].ip}');
    const nodePort = await kubectl('get service one -o jsonpath={.spec.ports[0].nodePort}');
    const fetchInPod = (url: string) => kubectl(`exec two -- timeout 5 wget -q -O - ${url}`);
    const untilServed = () => eventually('the pods reach each other', () => fetchInPod(podIp));

    await untilServed();
    const traffic = await captured(second, async () => {
      expect(await fetchInPod('http://one/')).toContain(secret);
      expect(await fetchInPod(`http://${hostPort(lastIp, 80)}/long`)).toMatch(/\n20000\n$/);
      for (const host of [podIp, `${second.address}:${nodePort}`])
        expect(await second.type(`busybox wget -q -O - http://${host}/`)).toContain(secret);
    });
    expect(traffic).toContain(`${first.address}.51830 > ${second.address}.51830`);
    for (const plain of [secret, '10.244.', 'fd00:244:', 'frag']) expect(traffic).not.toContain(plain);
    expect(await kubectl('exec two -- cat /sys/class/net/eth0/mtu')).toBe(hasIpv6 ? '1420\n' : '1440\n');
    expect(await first.type('./trireme status')).toContain(`${hasIpv6 ? 2 : 1} wireguard`);
    expect((await second.run('./trireme check host --role node --wireguard')).stdout).toMatch(
      /no other program.* 51830\/udp/,
    );
    const privateKey = readFileSync(join(second.disk, 'trireme/agent/nodes/two/wireguard.key'), 'utf8').trim();
    expect(`${await kubectl('get nodes,events -A -o yaml')}${second.log()}`).not.toContain(privateKey);

    // Without the proxy, nothing restores the device.
    const proxy = pidOf(second, 'proxy');
    await second.type(`kill -STOP ${proxy}`);
    await second.type('ip link delete trireme-wg');
    const attempt = () => first.run(`./trireme kubectl exec two -- timeout 1 wget -q -O - ${podIp}`);
    expect(await captured(second, attempt)).not.toContain('10.244.');
    await second.type('nft delete table ip trireme-wireguard');
    expect(await captured(second, attempt)).toContain(`> ${podIp}.80: Flags [S]`);
    await second.type(`kill -CONT ${proxy}`);
    await untilServed();
    expect(await second.type('nft list tables')).toContain('trireme-wireguard');

    await second.type(`kill ${pidOf(second, 'agent')}`);
    await eventually('the agent has ended', async () => second.log().includes('containers keep running') || undefined);
    second.start(agentLine);
    await eventually(
      'the first node drops its peer',
      async () => (await first.type('wg show trireme-wg peers')) === '' || undefined,
    );
    await eventually(
      'the second node cleans up',
      async () =>
        !/trireme-w/.test((await second.type('nft list tables')) + (await second.type('ip link'))) || undefined,
    );
    expect((await attempt()).code).not.toBe(0);
  });
});

function pidOf({ disk, name }: Machine, part: 'agent' | 'proxy'): number {
  const text = readFileSync(join(disk, 'trireme/agent/nodes', name, 'run/agent.json'), 'utf8');
  const { supervisor, processes } = JSON.parse(text) as ProcessTable;
  const pid = part === 'agent' ? supervisor.pid : processes.find((each) => each.name === part)?.pid;
  if (!pid) throw new Error(`${name} runs no ${part}`);
  return pid;
}
