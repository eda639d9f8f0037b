import { existsSync } from 'node:fs';
import { hostPort } from '@trireme/base';
import { canRunContainers, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-pod-ranges';
const hasIpv6 = existsSync('/proc/net/if_inet6');
const both = (ipv4: string, ipv6: string): string => (hasIpv6 ? `${ipv4},${ipv6}` : ipv4);
// The disk of this machine may be nearly full.
const nodeFlags = '--node-routes vxlan --eviction-hard nodefs.available<1Mi';

/** Answers with the address of its client. */
function podOn({ name }: Machine): string {
  const script = String.raw`mkdir /tmp/cgi-bin; cd /tmp/cgi-bin; printf '#!/bin/sh\necho; echo $REMOTE_ADDR' >from; chmod +x from`;
  const containers = [
    { name: 'web', image: 'trireme.local/busybox', command: ['sh', '-c', `${script}; httpd -f -h /tmp`] },
  ];
  const metadata = { name, labels: { app: name } };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName: name, containers } });
}

describe.skipIf(!canRunContainers('tests on several machines'))('a cluster whose range of pods is full', () => {
  it('says so, takes another range, and connects the pods of both', async () => {
    const [m1, m2] = (await createSystemdMachines(clusterName, 'm1', 'm2')) as [Machine, Machine];
    const kubectl = (words: string): Promise<string> => m1.type(`./trireme kubectl ${words}`);
    for (const [i, machine] of hasIpv6 ? [m1, m2].entries() : [])
      await machine.type(`ip address add fd00:1::${i + 1}/64 dev eth0 nodad`);
    // The node's DNS is behind this firewall.
    await m1.type([
      'nft',
      'table inet wall { chain input { type filter hook input priority 0; udp dport 10053 drop; }; }',
    ]);
    const ranges = `--pod-cidr ${both('10.244.0.0/24', 'fd00:244::/64')} --service-cidr ${both('10.96.0.0/16', 'fd00:96::/112')}`;
    await m1.type(`./trireme setup --cluster-name ${clusterName} ${ranges} ${nodeFlags}`);
    await m1.run('./trireme kubectl create -f -', { input: podOn(m1) });

    const [, line = ''] = (await m1.type('./trireme token')).split('\n');
    const join = () => m2.run(`${line.replace('sudo ', '')} ${nodeFlags.replace('<', '\\<')} --timeout 1s`);
    expect((await join()).stderr).toContain('is not ready in time');
    const notice = /\(10\.244\.0\.0\/24.*has no room for another node.*--change-setting extra-pod-cidr/s;
    await eventually('the agent says why it waits', async () => notice.test(m2.log()) || undefined);
    expect((await join()).stderr).toContain("is not ready in time (the cluster's range of pods");
    for (const words of ['status', 'why node/m2', 'kubectl events --for node/m2'])
      expect((await m1.run(`./trireme ${words}`)).stdout).toMatch(notice);

    const change = (extra: string): string =>
      `./trireme setup --extra-pod-cidr ${extra} --change-setting extra-pod-cidr`;
    await m1.type(change(both('172.20.0.0/16', 'fd00:245::/56')));
    await kubectl(`wait node m2 --for=condition=Ready ${waitLimit}`);
    await m1.run('./trireme kubectl create -f -', { input: podOn(m2) });
    await kubectl('expose pod m1 --port 80');
    await kubectl(`wait pod m1 m2 --for=condition=Ready ${waitLimit}`);
    const addressesOf = async (pod: string) =>
      (await kubectl(`get pod ${pod} -o jsonpath={.status.podIPs[*].ip}`)).split(' ');
    const [first, second] = [await addressesOf('m1'), await addressesOf('m2')];
    expect(second.join()).toMatch(new RegExp(both('^172.20.0.[0-9]+', 'fd00:245::')));
    const isSeenAs = (pod: string, target: string, source = '?') =>
      eventually(`${target} sees ${pod} as ${source}`, async () => {
        const seen = await kubectl(`exec ${pod} -- timeout 5 wget -q -O - http://${hostPort(target, 80)}/cgi-bin/from`);
        expect(seen).toContain(source);
        return seen;
      });
    for (const [i, address] of second.entries()) await isSeenAs('m1', address, first[i]);
    for (const [i, address] of first.entries()) await isSeenAs('m2', address, second[i]);
    await isSeenAs('m2', 'm1.default', second[0]);
    expect(await m1.type('nft list chain inet wall input')).toMatch(
      /ip saddr \{ 10\.244\.0\.0\/24, 172\.20\.0\.0\/16 \} accept/,
    );

    expect((await m1.run(change('172.21.0.0/16'))).stderr).toContain('the node m2 has its pods in 172.20.0.0/16');
    await isSeenAs('m1', second[0] ?? '', first[0]);
  });
});
