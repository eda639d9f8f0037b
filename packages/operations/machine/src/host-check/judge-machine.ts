import { cgroupObstacle, judgeHost, selinuxWarning } from '@trireme/adapter-containerd';
import { closedPorts, openingCommand, portText } from '@trireme/adapter-host-network';
import { formatBytes } from '@trireme/adapter-terminal';
import { cidrsOverlap, getOwn, parseCidr, splitRanges } from '@trireme/base';
import { wireGuard } from '@trireme/service-proxy';
import type { CheckName, Finding } from './finding.ts';
import { type HostNeeds, portsOfCopies } from './host-needs.ts';
import type { KernelFeature, Listener, Measurements } from './measure-machine.ts';
import { measureMachine, readRoutes } from './measure-machine.ts';

type Result = Omit<Finding, 'check'>;
type Judge = (facts: Measurements, needs: HostNeeds) => Result | readonly Result[];

const ok = (message: string): Result => ({ status: 'ok', message });
const unknown = (message: string): Result => ({ status: 'unknown', message });
const warning = (message: string, remedy: string): Result => ({ status: 'warning', message, remedy });
const obstacle = (message: string, remedy: string): Result => ({ status: 'obstacle', message, remedy });

const judges: readonly (readonly [CheckName, 'node' | 'all', Judge])[] = [
  ['root', 'node', judgeRoot],
  ['cgroups', 'node', judgeCgroups],
  ['kernel', 'node', judgeKernel],
  ['kernel', 'node', judgeWireGuard],
  ['packages', 'node', judgePackages],
  ['ports', 'all', judgePorts],
  ['ports', 'node', judgeWebPorts],
  ['firewall', 'all', judgeFirewall],
  ['firewall', 'node', judgePortsOfCopies],
  ['replicas', 'node', judgeDrbd],
  ['swap', 'node', judgeSwap],
  ['docker', 'node', judgeDocker],
  ['selinux', 'node', judgeSelinux],
  ['clock', 'all', judgeClock],
  ['disk', 'all', judgeDisk],
  ['ranges', 'node', judgeRanges],
];

export function judgeMachine(facts: Measurements, needs: HostNeeds): readonly Finding[] {
  if (!facts.host.linux && needs.node) {
    const remedy = 'Use a Linux machine, or simulated nodes: ./trireme up --runtime simulated';
    return [{ check: 'kernel', ...obstacle('this is not Linux', remedy) }];
  }
  return judges
    .filter(([, role]) => role === 'all' || needs.node)
    .flatMap(([check, , judge]) => [judge(facts, needs)].flat().map((result) => ({ check, ...result })));
}

function judgeRoot({ host }: Measurements): Result {
  if (!host.root) return obstacle('this user is not root', 'Run the command with sudo');
  if (host.lacks.length === 0) return ok('root, with the rights for namespaces, mounts and cgroups');
  return obstacle(`this root lacks ${host.lacks.join(', ')}`, 'Use a machine or a VM instead of a container');
}

function judgeCgroups({ host }: Measurements): Result {
  const found = cgroupObstacle(host);
  return found ? obstacle(found.problem, found.remedy) : ok(`${host.cgroupMode}, with the cpu and memory controllers`);
}

const modulesRemedy =
  'Reboot if the kernel was upgraded; otherwise install its modules (linux-modules-extra-$(uname -r) on Ubuntu, kernel-modules-extra-$(uname -r) with dnf)';

/** The consequence for each feature that a node can run without. */
const optionalFeatures: Readonly<Record<string, string>> = {
  overlay: 'each container gets a full copy of its image',
  vxlan: 'pods cannot reach nodes in other networks',
};

function judgeKernel({ host, kernel, kernelRelease }: Measurements): readonly Result[] {
  if (!host.root || host.lacks.length > 0) return [unknown('trying its features needs root')];
  const names: readonly (KernelFeature | 'overlay')[] = [
    'overlay',
    'bridge',
    'veth',
    'vxlan',
    'nf_tables',
    'br_netfilter',
  ];
  const tried = { ...kernel, overlay: host.overlayfs };
  const [working, failed, untried] = [true, false, undefined].map((value) =>
    names.filter((name) => tried[name] === value),
  ) as [string[], string[], string[]];
  return [
    ...(working.length > 0 ? [ok(`${kernelRelease} has ${working.join(', ')}`)] : []),
    ...failed.map((name) => {
      const consequence = getOwn(optionalFeatures, name);
      return consequence
        ? warning(`${name} does not work, so ${consequence}`, modulesRemedy)
        : obstacle(`${name} does not work`, modulesRemedy);
    }),
    ...(untried.length > 0 ? [unknown(`${untried.join(', ')}: the programs that try them are missing`)] : []),
  ];
}

function judgeWireGuard({ kernel, wireGuardPrograms: programs }: Measurements): Result | readonly Result[] {
  if (!programs) return [];
  if (!programs.includes('wg'))
    return obstacle('wg, which configures WireGuard, is missing', 'Install the package wireguard-tools');
  if (kernel.wireguard === undefined) return unknown('wireguard: trying it needs root and iproute2');
  if (kernel.wireguard) return ok('wireguard works');
  if (programs.includes('wireguard-go'))
    return warning('wireguard does not work, so the node uses the slower wireguard-go', modulesRemedy);
  return obstacle('wireguard does not work', `${modulesRemedy}. Or install wireguard-go`);
}

function judgePackages({ host, hasRsync }: Measurements, { hasRuntime }: HostNeeds): readonly Result[] {
  const needed = judgeHost(host, { busybox: 'optional', hasRuntime });
  const runtime = hasRuntime ? '' : `containerd ${host.containerdVersion}, runc ${host.runcVersion}, `;
  const results = [
    needed.missingPackages.length === 0
      ? ok(`${runtime}CNI plugins in ${host.cniBin}`)
      : obstacle(`missing: ${needed.missingPackages.join(', ')}`, needed.installAdvice),
  ];
  if (!host.nsenter) results.push(obstacle('nsenter is missing', 'Install the package util-linux'));
  if (!hasRsync) results.push(warning('rsync is missing, which volume move needs', 'Install the package rsync'));
  if (host.busybox === undefined) {
    const message = 'no static busybox: the node must pull its sandbox image from registry.k8s.io';
    results.push(warning(message, judgeHost(host).installAdvice));
  }
  return results;
}

function judgePorts({ listeners }: Measurements, { ports }: HostNeeds): Result | readonly Result[] {
  if (!listeners) return unknown('ss (iproute2) is missing');
  const exclusive = ports.filter((each) => each.exclusive);
  const taken = exclusive.flatMap((needed) => {
    const holder = listeners.find(
      (each) => each.port === needed.port && each.protocol === needed.protocol && kindOf(each) !== 'own',
    );
    if (!holder) return [];
    const port = `${portText(needed)}, for ${needed.use},`;
    if (!holder.process) return [unknown(`${port} is in use; only root can see by which program`)];
    if (kindOf(holder) === 'up')
      return [obstacle(`${port} is in use by a cluster of \`up\``, 'Stop that cluster: ./trireme down')];
    return [obstacle(`${port} is in use by ${holder.process.name} (pid ${holder.process.pid})`, 'Stop that program')];
  });
  return taken.length > 0 ? taken : ok(`no other program listens at ${exclusive.map(portText).join(', ')}`);
}

/** Rules for Services take the packets before a listener gets them, so no program sees an error. */
function judgeWebPorts({ listeners = [] }: Measurements): readonly Result[] {
  return [80, 443].flatMap((port) => {
    const holder = listeners.find((each) => each.port === port && each.protocol === 'tcp' && !each.isLocal);
    if (!holder) return [];
    return warning(
      `${port}/tcp is in use by ${holder.process?.name ?? 'another program'}; by default, the first Ingress takes this port of the machine's address`,
      'Move that program to another port, or give the servers --load-balancer with a range of free addresses',
    );
  });
}

function kindOf({ process }: Listener): 'own' | 'up' | 'other' {
  const line = process?.commandLine ?? '';
  if (line.includes(`wireguard-go ${wireGuard.device}`)) return 'own';
  if (!/trireme\S* (server|agent|proxy)\b/.test(line)) return 'other';
  return line.includes(' --shared-listen ') ? 'up' : 'own';
}

function judgeFirewall({ firewall }: Measurements, { ports }: HostNeeds): Result {
  if (firewall.name === 'unknown') return unknown(firewall.why);
  if (firewall.name === 'none') return ok('neither ufw nor firewalld is active; other rules were not examined');
  const needed = ports.filter((each) => each.public);
  const closed = closedPorts(firewall, needed);
  if (closed.length === 0) return ok(`${firewall.name} allows ${needed.map(portText).join(', ')}`);
  return obstacle(
    `${firewall.name} has no rule that lets other machines reach ${closed.map(portText).join(', ')}`,
    openingCommand(firewall, closed),
  );
}

function judgePortsOfCopies({ firewall, drbd }: Measurements, needs: HostNeeds): readonly Result[] {
  if (!drbd || drbd.problem !== undefined || !('allowed' in firewall)) return [];
  return closedPorts(firewall, portsOfCopies(needs)).map((ports) =>
    warning(
      `${firewall.name} has no rule for ${portText(ports)}, which replicated volumes need`,
      openingCommand(firewall, [ports]),
    ),
  );
}

/** Most clusters need no DRBD, so its absence is not even a warning. */
function judgeDrbd({ drbd }: Measurements): Result {
  if (!drbd) return unknown('trying DRBD needs root');
  if (drbd.problem === undefined) return ok('DRBD works, so this machine can hold copies of replicated volumes');
  return ok(`optional: this machine can hold no copies of replicated volumes, as ${drbd.problem}`);
}

function judgeSwap({ swap, host, kernelRelease }: Measurements): Result {
  if (!swap) return unknown('/proc/swaps cannot be read');
  if (swap.length === 0) return ok('none');
  const [major = 0, minor = 0] = kernelRelease.split('.').map((part) => Number.parseInt(part, 10));
  const hasNoswap = major > 6 || (major === 6 && minor >= 4);
  const onDisk = swap.some((device) => !device.startsWith('/dev/zram'));
  const risks = [
    ...(host.cgroupMode === 'v2' ? [] : ['with cgroup v1, containers can use it']),
    ...(hasNoswap || !onDisk ? [] : ['before Linux 6.4, volumes of Secrets can be written to it']),
  ];
  if (risks.length === 0) return ok(`${swap.join(', ')}: containers get none of it`);
  return warning(`${swap.join(', ')}: ${risks.join('; ')}`, 'Run swapoff -a, and remove swap from /etc/fstab');
}

function judgeDocker({ otherContainerd, forwardRules }: Measurements): Result {
  const isClosed = forwardRules.includes('-P FORWARD DROP');
  // From version 28 on, Docker has the chain DOCKER-FORWARD, and does not rely on the policy.
  if (!isClosed && forwardRules.includes('-j DOCKER\n') && !forwardRules.includes('-j DOCKER-FORWARD'))
    return warning(
      "the policy of FORWARD is ACCEPT, so machines in this network can reach all ports of Docker's containers",
      'Unless this machine is a router, run: iptables -P FORWARD DROP',
    );
  const containerd = otherContainerd
    ? 'another containerd is at /run/containerd; the node runs its own beside it'
    : 'no containerd is at /run/containerd';
  const drops = isClosed ? '. The policy of FORWARD is DROP; the node adds rules for its pods' : '';
  return ok(`${containerd}${drops}`);
}

function judgeSelinux({ host }: Measurements): Result {
  const found = selinuxWarning(host);
  if (found) return warning(found.problem, found.remedy);
  return ok(
    host.selinux === 'enforcing' ? 'enforcing, with the policy for containers' : 'off: seLinuxOptions have no effect',
  );
}

function judgeClock({ clockSynchronized }: Measurements): Result {
  if (clockSynchronized === undefined) return unknown('timedatectl does not answer');
  if (clockSynchronized) return ok('synchronized');
  return warning(
    'not synchronized: certificates and tokens fail when the clocks of machines differ',
    'Install chrony or systemd-timesyncd, and run: timedatectl set-ntp true',
  );
}

const leastBytes = 2 ** 30;
/** About the size of a few images. */
const lowBytes = 5 * 2 ** 30;
/** The kubelet's default threshold for evictions. */
const evictionShare = 0.1;

function judgeDisk({ disk }: Measurements, { node }: HostNeeds): Result {
  if (!disk) return unknown('the data directory cannot be measured');
  const free = `${formatBytes(disk.freeBytes)} of ${formatBytes(disk.totalBytes)} are free in ${disk.directory}`;
  const remedy = 'Free some space, or choose another --data-dir';
  if (disk.freeBytes < leastBytes) return obstacle(`only ${free}`, remedy);
  if (node && disk.freeBytes < disk.totalBytes * evictionShare)
    return warning(`only ${free}; by default, a node evicts pods below 10%`, remedy);
  return disk.freeBytes < lowBytes ? warning(`only ${free}`, remedy) : ok(free);
}

type Ranges = Pick<HostNeeds, 'podCidr' | 'extraPodCidr' | 'serviceCidr'>;

function judgeRanges({ routes }: Pick<Measurements, 'routes'>, needs: Ranges): Result | readonly Result[] {
  const flags = {
    '--pod-cidr': needs.podCidr,
    '--extra-pod-cidr': needs.extraPodCidr,
    '--service-cidr': needs.serviceCidr,
  };
  const ranges = Object.entries(flags).flatMap(([flag, given]) =>
    given === undefined ? [] : splitRanges(given).map((range) => ({ flag, range })),
  );
  if (ranges.length === 0) return unknown("the cluster's ranges were not given");
  if (!routes) return unknown('ip (iproute2) is missing');
  const collisions = ranges.flatMap(({ flag, range }) => {
    const overlapping = routes.filter((each) => cidrsOverlap(parseCidr(each.range), parseCidr(range)));
    const inside = overlapping.find((each) => parseCidr(each.range).prefix >= parseCidr(range).prefix);
    const route = inside ?? overlapping[0];
    if (!route) return [];
    const message = `${flag} ${range} overlaps the route to ${route.range}${route.device && ` on ${route.device}`}`;
    const remedy = `${flag === '--extra-pod-cidr' ? 'Choose' : 'Create the cluster with'} another ${flag}`;
    // A wide route, such as 10.0.0.0/8 to a VPN, may have no hosts in the range.
    return [inside ? obstacle(message, remedy) : warning(message, `${remedy}, if that network uses these addresses`)];
  });
  return collisions.length > 0 ? collisions : ok(`no route overlaps ${ranges.map(({ range }) => range).join(', ')}`);
}

/** Measures this machine and judges it. Changes no setting, but the kernel may load the modules that it is asked for. */
export async function checkHost(needs: HostNeeds): Promise<readonly Finding[]> {
  return judgeMachine(await measureMachine(needs), needs);
}

/** The routes of this machine that overlap the ranges of a cluster. */
export async function findOverlaps(ranges: Ranges): Promise<readonly Finding[]> {
  const remedy = 'Give that network other addresses';
  return [judgeRanges({ routes: await readRoutes() }, ranges)]
    .flat()
    .flatMap((result) => (result.remedy ? { ...result, check: 'ranges', status: 'warning', remedy } : []));
}
