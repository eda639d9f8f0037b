import { constants } from 'node:fs';
import { access, mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { type CgroupHierarchies, type CgroupMode, readCgroupHierarchies } from '@trireme/adapter-node-os';
import { commandEnvironment, runCommand } from '@trireme/adapter-system';
import { findRuntimeHandlers, type RuntimeHandler } from './runtime-handlers.ts';

/** The capabilities for namespaces, mounts and network links, with their bits in Linux. */
const neededCapabilities = { CAP_NET_ADMIN: 12, CAP_SYS_ADMIN: 21 } as const;

export interface HostFacts {
  readonly linux: boolean;
  readonly root: boolean;
  /**
   * Missing rights that real nodes need: 'CAP_NET_ADMIN', 'a writable /proc/sys/net'. Root in a container often lacks them.
   */
  readonly lacks: readonly string[];
  /** Undefined for other families, and if apt-get or dnf is missing. 'rhel' includes its rebuilds, such as Rocky. */
  readonly distribution: 'debian' | 'fedora' | 'rhel' | undefined;
  /** The major version of the distribution, if it has one. */
  readonly distributionVersion?: number | undefined;
  /** Undefined if it is not installed. */
  readonly containerdVersion: string | undefined;
  readonly runcVersion: string | undefined;
  /** The runtimes beside runc. */
  readonly handlers?: readonly RuntimeHandler[];
  /** The directory with the CNI plugins. */
  readonly cniBin: string | undefined;
  readonly busybox: string | undefined;
  readonly nft: boolean;
  readonly conntrack: boolean;
  readonly ip: boolean;
  readonly nsenter: boolean;
  readonly cgroupMode: CgroupMode;
  readonly cgroupControllers: readonly string[];
  /** The file with the kernel's command line, on a Raspberry Pi. */
  readonly bootOptionsFile: string | undefined;
  /** 'enforcing' only with the policy for containers. */
  readonly selinux: 'off' | 'permissive' | 'no-container-policy' | 'enforcing';
  /** The kernel refuses a negative oom_score_adj. */
  readonly restrictOomScoreAdj: boolean;
  readonly overlayfs: boolean;
}

/** On a machine that has just started, a large program can take many seconds to print its version. */
const answerLimitMs = 60_000;

/** Packages come first, because the last directory may have only a node's copies. */
const cniDirectories = ['/usr/lib/cni', '/usr/libexec/cni', '/opt/cni/bin'];

/** Inspects the host. `probeDirectory`: where overlayfs is tested. Default: a temporary directory. */
export async function detectHost(options: { readonly probeDirectory?: string | undefined } = {}): Promise<HostFacts> {
  const linux = process.platform === 'linux';
  const root = process.getuid?.() === 0;
  const [containerd, runc, cniBin, busybox, nft, conntrack, ip, nsenter, release, cgroups] = await Promise.all([
    readContainerdVersion(),
    versionOf('runc', ['--version']),
    firstDirectory(cniDirectories, 'bridge'),
    findBusybox(),
    answers('nft', ['--version']),
    answers('conntrack', ['--version']),
    answers('ip', ['-Version']),
    answers('nsenter', ['--version']),
    readFile('/etc/os-release', 'utf8').catch(() => ''),
    readCgroupHierarchies(),
  ]);
  const family = distributionOf(release);
  const manager = family === 'debian' ? 'apt-get' : 'dnf';
  const bootDirectory = await firstDirectory(['/boot/firmware', '/boot'], 'cmdline.txt');
  return {
    linux,
    root,
    lacks: linux && root ? await missingRights(cgroups.mounts.map(({ path }) => path)) : [],
    distribution: (await locate(manager)) ? family : undefined,
    distributionVersion: distributionVersionOf(release),
    containerdVersion: containerd,
    runcVersion: runc,
    handlers: await findRuntimeHandlers(locate),
    cniBin,
    busybox,
    nft,
    conntrack,
    ip,
    nsenter,
    cgroupMode: cgroups.mode,
    cgroupControllers: await readControllers(cgroups),
    bootOptionsFile: bootDirectory && join(bootDirectory, 'cmdline.txt'),
    selinux: await readSelinux(),
    restrictOomScoreAdj: !(linux && root && (await canLowerOomScore())),
    overlayfs: linux && root && (await canMountOverlay(options.probeDirectory)),
  };
}

/** The family of a distribution, from the text of /etc/os-release. */
export function distributionOf(release: string): HostFacts['distribution'] {
  const names = [...release.matchAll(/^ID(?:_LIKE)?=(.*)$/gm)].flatMap(([, value = '']) => value.split(/[\s"']+/));
  if (names.includes('debian') || names.includes('ubuntu')) return 'debian';
  if (names.includes('rhel') || names.includes('centos') || names.includes('ol')) return 'rhel';
  return names.includes('fedora') ? 'fedora' : undefined;
}

/** 10 for VERSION_ID="10.1" in the text of /etc/os-release. */
export function distributionVersionOf(release: string): number | undefined {
  const major = /^VERSION_ID=["']?(\d+)/m.exec(release)?.[1];
  return major === undefined ? undefined : Number(major);
}

async function readSelinux(): Promise<HostFacts['selinux']> {
  const enforce = await readFile('/sys/fs/selinux/enforce', 'utf8').catch(() => undefined);
  // Until a policy is loaded, every process has the context "kernel".
  const context = await readFile('/proc/self/attr/current', 'utf8').catch(() => '');
  if (enforce === undefined || !context.includes(':')) return 'off';
  if (enforce.trim() !== '1') return 'permissive';
  // The kernel accepts only contexts that the loaded policy defines.
  return writeFile('/sys/fs/selinux/context', 'system_u:object_r:container_file_t:s0').then(
    () => 'enforcing',
    () => 'no-container-policy',
  );
}

async function readControllers({ mode, mounts }: CgroupHierarchies): Promise<readonly string[]> {
  if (mode !== 'v2') return mounts.flatMap(({ controllers }) => controllers);
  return (await readFile(join(mounts[0]?.path ?? '', 'cgroup.controllers'), 'utf8')).trim().split(' ');
}

async function missingRights(cgroupMounts: readonly string[]): Promise<readonly string[]> {
  const status = await readFile('/proc/self/status', 'utf8').catch(() => '');
  const sysctl = await unwritable(['/proc/sys/net/ipv4/ip_forward']);
  const cgroups = await unwritable(cgroupMounts);
  return [
    ...missingCapabilities(status),
    ...(sysctl.length > 0 ? ['a writable /proc/sys/net'] : []),
    ...(cgroups.length > 0 ? ['writable cgroups'] : []),
  ];
}

async function answers(command: string, args: readonly string[]): Promise<boolean> {
  return (await runCommand(command, args, { timeoutMs: answerLimitMs })).code === 0;
}

/** The version of the containerd on PATH. */
export function readContainerdVersion(): Promise<string | undefined> {
  return versionOf('containerd', ['--version']);
}

async function versionOf(command: string, args: readonly string[]): Promise<string | undefined> {
  const { code, stdout } = await runCommand(command, args, { timeoutMs: answerLimitMs });
  return code === 0 ? (/\bv?(\d+\.\d+[^\s]*)/.exec(stdout)?.[1] ?? 'unknown') : undefined;
}

async function locate(program: string): Promise<string | undefined> {
  const directory = await firstDirectory(commandEnvironment().PATH?.split(':').filter(isAbsolute) ?? [], program);
  return directory && join(directory, program);
}

async function firstDirectory(directories: readonly string[], file: string): Promise<string | undefined> {
  for (const directory of directories) if (await isFile(join(directory, file))) return directory;
  return undefined;
}

/** The place for a static busybox on a machine whose own busybox is not static. */
export const unpackedBusyboxPath = '/usr/local/lib/trireme/busybox';

/** Finds a static busybox, because it must run in an image without libraries. */
async function findBusybox(): Promise<string | undefined> {
  const packaged = ['/bin', '/usr/bin', '/usr/sbin', '/usr/local/bin'].map((directory) => join(directory, 'busybox'));
  for (const path of [...packaged, unpackedBusyboxPath]) {
    if ((await isFile(path)) && (await isStatic(path))) return path;
  }
  return undefined;
}

async function isStatic(path: string): Promise<boolean> {
  // A dynamic program has the path of its loader near the start of the file.
  const head = (await readFile(path)).subarray(0, 4096);
  return !head.includes('/ld-linux') && !head.includes('/ld-musl') && !head.includes('/lib64/ld');
}

async function isFile(path: string): Promise<boolean> {
  return stat(path).then(
    (info) => info.isFile(),
    () => false,
  );
}

async function canLowerOomScore(): Promise<boolean> {
  return (
    (await runCommand('sh', ['-c', 'echo -998 > /proc/self/oom_score_adj'], { timeoutMs: answerLimitMs })).code === 0
  );
}

async function canMountOverlay(probeDirectory = tmpdir()): Promise<boolean> {
  await mkdir(probeDirectory, { recursive: true });
  const base = await mkdtemp(join(probeDirectory, 'overlay-probe-'));
  try {
    const [lower, upper, work, merged] = ['lower', 'upper', 'work', 'merged'].map((name) => join(base, name));
    for (const path of [lower, upper, work, merged]) await mkdir(path as string);
    const layers = `lowerdir=${lower},upperdir=${upper},workdir=${work}`;
    const mounted = await runCommand('mount', ['-t', 'overlay', 'overlay', '-o', layers, merged as string]);
    if (mounted.code === 0) await runCommand('umount', [merged as string]);
    return mounted.code === 0;
  } finally {
    await rm(base, { recursive: true, force: true });
  }
}

/** The needed capabilities that are not effective according to the text of /proc/PID/status. */
export function missingCapabilities(status: string): readonly string[] {
  const effective = BigInt(`0x${/^CapEff:\s*([\da-f]+)$/m.exec(status)?.[1] ?? '0'}`);
  return Object.entries(neededCapabilities)
    .filter(([, bit]) => ((effective >> BigInt(bit)) & 1n) === 0n)
    .map(([name]) => name);
}

/** The paths that this process cannot write to. In containers they are often mounted read-only. */
async function unwritable(paths: readonly string[]): Promise<readonly string[]> {
  const refused = await Promise.all(
    paths.map((path) =>
      access(path, constants.W_OK).then(
        () => false,
        () => true,
      ),
    ),
  );
  return paths.filter((_, index) => refused[index]);
}
