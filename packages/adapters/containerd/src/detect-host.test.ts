import { parseCgroupMounts, parseMountPoints } from '@trireme/adapter-node-os';
import { expect, test } from 'vitest';
import { distributionOf, distributionVersionOf, type HostFacts, missingCapabilities } from './detect-host.ts';
import { installAdvice, judgeHost } from './judge-host.ts';

const whole: HostFacts = {
  linux: true,
  root: true,
  lacks: [],
  distribution: 'debian',
  containerdVersion: '1.6.20',
  runcVersion: '1.1.5',
  cniBin: '/usr/lib/cni',
  busybox: '/bin/busybox',
  nft: true,
  conntrack: true,
  ip: true,
  nsenter: true,
  cgroupMode: 'v1',
  cgroupControllers: ['cpu', 'memory'],
  bootOptionsFile: undefined,
  selinux: 'off',
  restrictOomScoreAdj: true,
  overlayfs: true,
};

test.each([
  ['whole', {}, { capable: true, ready: true, missingPackages: [], reasons: [] }],
  [
    'fresh Debian',
    { containerdVersion: undefined, cniBin: undefined, nft: false },
    {
      capable: true,
      ready: false,
      missingPackages: ['containerd', 'containernetworking-plugins', 'nftables'],
      reasons: ['missing: containerd, containernetworking-plugins, nftables'],
    },
  ],
  [
    'fresh Fedora',
    {
      distribution: 'fedora' as const,
      containerdVersion: undefined,
      runcVersion: undefined,
      conntrack: false,
      busybox: undefined,
    },
    { capable: true, installAdvice: 'Run ./trireme install, or: dnf install containerd runc conntrack-tools busybox' },
  ],
  [
    'fresh Rocky',
    { distribution: 'rhel' as const, containerdVersion: undefined, runcVersion: undefined, ip: false },
    {
      missingPackages: ['containerd.io', 'iproute'],
      installAdvice: expect.stringMatching(/docker-ce.repo && dnf install containerd.io iproute$/),
    },
  ],
  [
    'Rocky 9 without CNI plugins',
    {
      distribution: 'rhel' as const,
      distributionVersion: distributionVersionOf('VERSION_ID="9.6"'),
      cniBin: undefined,
    },
    { missingPackages: ['containernetworking-plugins'] },
  ],
  [
    'Rocky 10 without CNI plugins',
    {
      distribution: 'rhel' as const,
      distributionVersion: distributionVersionOf('VERSION_ID="10.1"'),
      cniBin: undefined,
    },
    {
      missingPackages: ['kubernetes-cni', 'iptables-nft'],
      installAdvice: expect.stringMatching(
        /pkgs.k8s.io.*kubernetes-cni.repo && dnf install kubernetes-cni iptables-nft$/,
      ),
    },
  ],
  [
    'Raspberry Pi OS',
    { cgroupControllers: ['cpu'], bootOptionsFile: '/boot/firmware/cmdline.txt' },
    {
      capable: false,
      reasons: [expect.stringContaining('Add cgroup_enable=memory to the one line in /boot/firmware/cmdline.txt')],
    },
  ],
  [
    'an unknown distribution',
    { distribution: undefined, runcVersion: undefined },
    { capable: false, missingPackages: ['runc'] },
  ],
  ['not root', { root: false }, { capable: false, reasons: ['real nodes need root, as with sudo'] }],
  ['a Mac', { linux: false, root: false }, { capable: false, reasons: ['this is not Linux'] }],
  [
    "a container's root",
    { lacks: ['CAP_NET_ADMIN', 'writable cgroups'] },
    { capable: false, ready: false, reasons: ['this root lacks CAP_NET_ADMIN, writable cgroups'] },
  ],
  [
    'no cgroups',
    { cgroupMode: 'none' as const },
    { capable: false, reasons: [expect.stringContaining('no cgroups are mounted')] },
  ],
])('a host: %s', (_name, change, verdict) => {
  expect(judgeHost({ ...whole, ...change })).toMatchObject(verdict);
});

test('names EPEL once for the packages that RHEL has there', () => {
  expect(installAdvice('rhel', ['restic', 'busybox']).match(/epel-release|dnf install restic busybox$/g)).toHaveLength(
    2,
  );
});

test.each([
  ['ID=ubuntu\nID_LIKE=debian', 'debian'],
  ['ID=raspbian\nID_LIKE=debian', 'debian'],
  ['VERSION_ID=42\nID=fedora', 'fedora'],
  ['ID="rhel"\nID_LIKE="fedora"', 'rhel'],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"', 'rhel'],
  ['ID=arch', undefined],
])('the distribution of %j', (release, family) => {
  expect(distributionOf(release)).toBe(family);
});

test.each([
  ['all', '000001ffffffffff', []],
  ["those of Docker's containers", '00000000a80425fb', ['CAP_NET_ADMIN', 'CAP_SYS_ADMIN']],
  ['a router', '00000000a80435fb', ['CAP_SYS_ADMIN']],
])('capabilities: %s', (_name, effective, missing) => {
  expect(
    missingCapabilities(`Name:\tnode\nCapPrm:\t000001ffffffffff\nCapEff:\t${effective}\nNoNewPrivs:\t0\n`),
  ).toEqual(missing);
});

test.each([
  ['v2', 'cgroup2 /sys/fs/cgroup cgroup2 rw 0 0', 'v2', ['/sys/fs/cgroup']],
  [
    'hybrid',
    'cgroup /sys/fs/cgroup/cpuset cgroup rw,cpuset 0 0\ncgroup2 /sys/fs/cgroup/unified cgroup2 rw 0 0',
    'v1',
    ['/sys/fs/cgroup/cpuset', '/sys/fs/cgroup/unified'],
  ],
  ['none', 'proc /proc proc rw 0 0', 'none', []],
])('cgroups: %s', (_name, mounts, mode, paths) => {
  const found = parseCgroupMounts(mounts);
  expect([found.mode, found.mounts.map(({ path }) => path)]).toEqual([mode, paths]);
});

test('parses mount points with spaces', () => {
  expect(parseMountPoints('1 2 0:3 / /a\\040b rw - tmpfs t rw\n')).toEqual(['/a b']);
});
