import { existsSync } from 'node:fs';
import { readFile, statfs } from 'node:fs/promises';
import { release } from 'node:os';
import { dirname, resolve } from 'node:path';
import { detectHost, type HostFacts, standardPaths } from '@trireme/adapter-containerd';
import { type Firewall, type FirewallPort, readFirewall, readForwardRules } from '@trireme/adapter-host-network';
import { isMountPoint } from '@trireme/adapter-node-os';
import { runCommand } from '@trireme/adapter-system';
import { messageOf } from '@trireme/base';
import { podBridge } from '@trireme/ports';
import { drbdProblem } from '@trireme/replication/linux';
import type { HostNeeds } from './host-needs.ts';

export type KernelFeature = 'bridge' | 'veth' | 'vxlan' | 'wireguard' | 'nf_tables' | 'br_netfilter';

export interface Listener extends FirewallPort {
  /** It takes connections only from this machine. */
  readonly isLocal?: boolean;
  /** Absent if this user may not see the process. */
  readonly process?: { readonly name: string; readonly pid: number; readonly commandLine: string };
}

/** The measurements of a machine. A field is undefined if it could not be measured. */
export interface Measurements {
  readonly host: HostFacts;
  /** '6.1.0-18-arm64' */
  readonly kernelRelease: string;
  /** Whether each feature worked. A feature is absent if the program that tries it is missing. */
  readonly kernel: Partial<Record<KernelFeature, boolean>>;
  /** Which of wg and wireguard-go are installed. Measured only for a node that needs WireGuard. */
  readonly wireGuardPrograms?: readonly string[];
  readonly hasRsync: boolean;
  /** `problem`: why the machine can hold no copies of replicated volumes. */
  readonly drbd: { readonly problem?: string | undefined } | undefined;
  readonly listeners: readonly Listener[] | undefined;
  readonly firewall: Firewall | { readonly name: 'none' } | { readonly name: 'unknown'; readonly why: string };
  /** The devices and files in use. */
  readonly swap: readonly string[] | undefined;
  /** The socket of the machine's own containerd exists. */
  readonly otherContainerd: boolean;
  /** As `iptables -S FORWARD` prints them. */
  readonly forwardRules: string;
  readonly clockSynchronized: boolean | undefined;
  readonly disk: { readonly directory: string; readonly freeBytes: number; readonly totalBytes: number } | undefined;
  /** Without the default route, and without the routes of a node that already runs here. */
  readonly routes: readonly { readonly range: string; readonly device: string }[] | undefined;
}

export async function measureMachine({ node, dataDir, wireguard = false }: HostNeeds): Promise<Measurements> {
  const host = await detectHost();
  const [kernel, listeners, firewall, swaps, forwardRules, clock, disk, routes] = await Promise.all([
    tryKernel(host, wireguard),
    readListeners(),
    readFirewall().then(
      (found) => found ?? { name: 'none' as const },
      (error) => ({ name: 'unknown' as const, why: messageOf(error) }),
    ),
    readFile('/proc/swaps', 'utf8').catch(() => undefined),
    readForwardRules(),
    outputOf('timedatectl', 'show', '--property=NTPSynchronized', '--value'),
    readDisk(resolve(dataDir)),
    readRoutes(),
  ]);
  return {
    host,
    kernelRelease: release(),
    kernel,
    ...(wireguard && { wireGuardPrograms: await installed('wg', 'wireguard-go') }),
    hasRsync: (await installed('rsync')).length > 0,
    drbd: node && host.root ? { problem: await drbdProblem().catch(messageOf) } : undefined,
    listeners,
    firewall,
    swap: swaps?.match(/^\/\S+/gm) ?? (swaps === undefined ? undefined : []),
    otherContainerd: existsSync('/run/containerd/containerd.sock'),
    forwardRules,
    clockSynchronized: clock === undefined ? undefined : clock.trim() === 'yes',
    disk,
    routes,
  };
}

async function outputOf(command: string, ...args: readonly string[]): Promise<string | undefined> {
  const { code, stdout } = await runCommand(command, args);
  return code === 0 ? stdout : undefined;
}

async function installed(...programs: readonly string[]): Promise<readonly string[]> {
  const versions = await Promise.all(programs.map((program) => outputOf(program, '--version')));
  return programs.filter((_, i) => versions[i] !== undefined);
}

/** Uses each feature in a network namespace that ends with the attempt. */
async function tryKernel(host: HostFacts, triesWireGuard: boolean): Promise<Measurements['kernel']> {
  const works = async (...command: readonly string[]) =>
    (await runCommand('unshare', ['--net', ...command])).code === 0;
  if (!(await works('true'))) return {};
  const link = (...type: readonly string[]) => works('ip', 'link', 'add', 'probe', 'type', ...type);
  const nat = 'table ip probe { chain probe { type nat hook postrouting priority 100; ct state new masquerade; }; }';
  const modprobe = (await runCommand('modprobe', ['--dry-run', 'br_netfilter'])).code;
  const isLoaded = existsSync('/proc/sys/net/bridge/bridge-nf-call-iptables');
  return {
    ...(host.ip && {
      bridge: await link('bridge'),
      veth: await link('veth'),
      // The attempt loads the module.
      ...(triesWireGuard && { wireguard: await link('wireguard') }),
      vxlan: await link('vxlan', 'id', '1', 'dstport', '4789'),
    }),
    ...(host.nft && { nf_tables: await works('nft', nat) }),
    br_netfilter: isLoaded || modprobe === 0,
  };
}

async function readListeners(): Promise<readonly Listener[] | undefined> {
  const listing = await outputOf('ss', '--no-header', '--listening', '--numeric', '--tcp', '--udp', '--processes');
  if (listing === undefined) return undefined;
  const sockets = [
    ...listing.matchAll(/^(tcp|udp) +\S+ +\d+ +\d+ +(\S+):(\d+) +\S+ *(?:users:\(\("(.*?)",pid=(\d+))?/gm),
  ];
  return Promise.all(
    sockets.map(async ([, protocol, host = '', port, name, pid]): Promise<Listener> => {
      const isLocal = /^(127\.|\[::1\])/.test(host);
      const socket = { port: Number(port), isLocal, protocol: protocol === 'udp' ? 'udp' : 'tcp' } as const;
      if (name === undefined) return socket;
      const words = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
      return { ...socket, process: { name, pid: Number(pid), commandLine: words.replaceAll('\0', ' ') } };
    }),
  );
}

/** Measures the nearest directory that exists. */
async function readDisk(directory: string): Promise<Measurements['disk']> {
  try {
    const { bavail, blocks, bsize } = await statfs(directory);
    return { directory, freeBytes: bavail * bsize, totalBytes: blocks * bsize };
  } catch {
    return directory === dirname(directory) ? undefined : readDisk(dirname(directory));
  }
}

/** The protocol number of the routes that the service proxy makes. */
const proxyProtocol = '84';
/** Those of Calico and of its BGP daemon. */
const pluginProtocols = ['80', '12'];
const pluginLink = /^(cali|vxlan(-v6)?\.calico|tunl0|flannel|cilium_)/;

export async function readRoutes(): Promise<Measurements['routes']> {
  const listings = await Promise.all(
    ['-4', '-6'].map((family) => outputOf('ip', '-json', '-N', family, 'route', 'show', 'table', 'all')),
  );
  if (listings[0] === undefined) return undefined;
  // Without a node, the routes of a network plugin are those of another cluster.
  const hasNode = await isMountPoint(standardPaths.state);
  return listings
    .flatMap((text) => JSON.parse(text?.trim() || '[]') as { dst: string; dev?: string; protocol?: string }[])
    .filter(({ dst, dev = '', protocol = '' }) => {
      // The HTTP data path has an address of the pods' range on lo.
      if (hasNode && (dev === 'lo' || pluginProtocols.includes(protocol) || pluginLink.test(dev))) return false;
      const isOwn = protocol === proxyProtocol || dev === podBridge || dev.startsWith('trireme-');
      // VPNs replace the default route by two halves.
      return !isOwn && dst !== 'default' && !/\/[01]$/.test(dst);
    })
    .map(({ dst, dev = '' }) => ({
      range: dst.includes('/') ? dst : `${dst}/${dst.includes(':') ? 128 : 32}`,
      device: dev,
    }));
}
