import type { HostFacts } from '@trireme/adapter-containerd';
import { expect, test } from 'vitest';
import { type HostNeeds, portsOfRoles } from './host-needs.ts';
import { judgeMachine } from './judge-machine.ts';
import type { Measurements } from './measure-machine.ts';

const gib = 2 ** 30;
const host: HostFacts = {
  linux: true,
  root: true,
  lacks: [],
  distribution: 'debian',
  containerdVersion: '1.7.24',
  runcVersion: '1.1.15',
  cniBin: '/usr/lib/cni',
  busybox: '/bin/busybox',
  nft: true,
  conntrack: true,
  ip: true,
  nsenter: true,
  cgroupMode: 'v2',
  cgroupControllers: ['cpu', 'memory'],
  bootOptionsFile: undefined,
  selinux: 'off',
  restrictOomScoreAdj: false,
  overlayfs: true,
};
const good: Measurements = {
  host,
  kernelRelease: '6.12.1-amd64',
  kernel: { bridge: true, veth: true, vxlan: true, nf_tables: true, br_netfilter: true },
  listeners: [{ port: 6443, protocol: 'udp' }],
  firewall: { name: 'none' },
  drbd: { problem: 'the package drbd-utils is not installed' },
  hasRsync: true,
  swap: ['/swapfile'],
  otherContainerd: true,
  forwardRules: '-P FORWARD DROP\n-A FORWARD -o docker0 -j DOCKER\n',
  clockSynchronized: true,
  disk: { directory: '/var/lib', freeBytes: 20 * gib, totalBytes: 40 * gib },
  routes: [{ range: '192.168.1.0/24', device: 'eth0' }],
};
const needs: HostNeeds = {
  node: true,
  ports: portsOfRoles({ server: true, node: true }),
  dataDir: '/var/lib/trireme',
  podCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
};
const on = (change: Partial<HostFacts>) => ({ host: { ...host, ...change } });
const listener = (name: string, commandLine: string) => ({
  listeners: [{ port: 6443, protocol: 'tcp' as const, process: { name, pid: 7, commandLine } }],
});
const withWireGuard = (wireguard: boolean, ...wireGuardPrograms: string[]) => ({
  kernel: { ...good.kernel, wireguard },
  wireGuardPrograms,
});
const free = (freeBytes: number, totalBytes: number) => ({ disk: { directory: '/', freeBytes, totalBytes } });

test.each<[string, Partial<Measurements>, ...RegExp[]]>([
  ['a machine with swap and Docker', {}],
  [
    'Docker 27 that found forwarding on',
    { forwardRules: good.forwardRules.replace('DROP', 'ACCEPT') },
    /^docker warning/,
  ],
  ['Docker 28 that found forwarding on', { forwardRules: '-P FORWARD ACCEPT\n-A FORWARD -j DOCKER-FORWARD\n' }],
  ['a web server', { listeners: [{ port: 443, protocol: 'tcp' }] }, /^ports warning 443.*--load-balancer/],
  ['a web server on loopback', { listeners: [{ port: 80, protocol: 'tcp', isLocal: true }] }],
  ['a Mac', on({ linux: false }), /^kernel obstacle this is not Linux/],
  ['a user', on({ root: false }), /^root obstacle .* sudo/, /^kernel unknown/],
  ['no memory controller', on({ cgroupControllers: ['cpu'] }), /^cgroups obstacle .*cgroup_enable=memory/],
  ['no veth', { kernel: { ...good.kernel, veth: false } }, /^kernel obstacle veth does not work/],
  ['WireGuard', withWireGuard(true, 'wg')],
  ['WireGuard without wg', withWireGuard(true), /^kernel obstacle .*wireguard-tools/],
  ['only wireguard-go', withWireGuard(false, 'wg', 'wireguard-go'), /^kernel warning .*slower wireguard-go/],
  ['no WireGuard', withWireGuard(false, 'wg'), /^kernel obstacle wireguard does not work/],
  ['no rsync', { hasRsync: false }, /^packages warning .*volume move/],
  ['no overlay', on({ overlayfs: false }), /^kernel warning overlay/],
  [
    'no nft',
    { ...on({ nft: false }), kernel: { bridge: true, veth: true, vxlan: true, br_netfilter: true } },
    /^kernel unknown nf_tables/,
    /^packages obstacle .*apt-get install nftables$/,
  ],
  ['Rocky without busybox', on({ distribution: 'rhel', busybox: undefined }), /^packages warning .*epel-release/],
  ['k3s', listener('k3s-server', 'k3s server'), /^ports obstacle 6443\/tcp.* k3s-server \(pid 7\)/],
  ['its own server', listener('node', 'node /opt/trireme/current/trireme.mjs server')],
  ['up', listener('node', 'node trireme.mjs server --shared-listen 127.0.0.1:6443'), /^ports obstacle .*trireme down/],
  [
    'ufw',
    { firewall: { name: 'ufw', allowed: [{ first: 10_000, last: 11_000 }] } },
    /^firewall obstacle .* ufw allow 6443,6380\/tcp && ufw allow 4789\/udp$/,
  ],
  [
    'firewalld',
    { firewall: { name: 'firewalld', zone: 'work', allowed: [{ first: 1, last: 65_535, protocol: 'tcp' }] } },
    /^firewall obstacle .* firewall-cmd --permanent --zone=work --add-port=4789\/udp && firewall-cmd --reload$/,
  ],
  [
    'DRBD and ufw',
    { drbd: {}, firewall: { name: 'ufw', allowed: [{ first: 1, last: 17_500 }] } },
    /^firewall warning .* ufw allow 17000:17999\/tcp$/,
  ],
  [
    'DRBD and firewalld',
    { drbd: {}, firewall: { name: 'firewalld', zone: 'work', allowed: [{ first: 1, last: 11_000 }] } },
    /^firewall warning .* --add-port=17000-17999\/tcp /,
  ],
  ['swap with cgroup v1', on({ cgroupMode: 'v1' }), /^swap warning .*containers can use it/],
  ['swap before noswap', { kernelRelease: '6.1.0-18' }, /^swap warning .*Secrets/],
  ['zram before noswap', { kernelRelease: '5.15.0', swap: ['/dev/zram0'] }],
  ['SELinux without its policy', on({ selinux: 'no-container-policy' }), /^selinux warning .*container-selinux/],
  ['a free-running clock', { clockSynchronized: false }, /^clock warning/],
  ['a full disk', free(gib / 2, 8 * gib), /^disk obstacle/],
  ['a disk at which pods are evicted', free(50 * gib, 1000 * gib), /^disk warning .*evicts/],
  [
    'a network in the range of Services',
    { routes: [{ range: '10.96.3.0/24', device: 'eth1' }] },
    /^ranges obstacle .* on eth1 .*another --service-cidr$/,
  ],
  ['a wide route', { routes: [{ range: '10.128.0.0/9', device: 'wg0' }] }, /^ranges warning --pod-cidr/],
  [
    'nothing that measures',
    { listeners: undefined, clockSynchronized: undefined, routes: undefined },
    /^ports unknown/,
    /^clock unknown/,
    /^ranges unknown/,
  ],
])('%s', (_name, change, ...expected) => {
  const lines = judgeMachine({ ...good, ...change }, needs)
    .filter(({ status }) => status !== 'ok')
    .map(({ check, status, message, remedy }) => `${check} ${status} ${message} ${remedy}`);
  expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

test('a server alone needs nothing for containers', () => {
  const bare = { ...good, ...on({ root: false, cgroupMode: 'none', containerdVersion: undefined }) };
  const findings = judgeMachine(bare, { ...needs, node: false });
  expect(findings.map(({ check, status }) => `${check} ${status}`)).toEqual([
    'ports ok',
    'firewall ok',
    'clock ok',
    'disk ok',
  ]);
});
