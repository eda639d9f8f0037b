import { getOwn } from '@trireme/base';
import type { HostFacts } from './detect-host.ts';

export interface HostVerdict {
  /** Real containers can run here, once `missingPackages` are installed. */
  readonly capable: boolean;
  readonly ready: boolean;
  /** With the names of this distribution, or Debian's if it is unknown. */
  readonly missingPackages: readonly string[];
  /** How a user installs them. */
  readonly installAdvice: string;
  /** Why the host is not ready, for users. */
  readonly reasons: readonly string[];
}

export interface HostProblem {
  readonly problem: string;
  readonly remedy: string;
}

interface HostWishes {
  readonly busybox?: 'optional';
  /** The node uses an existing runtime, so it needs neither containerd nor runc. */
  readonly hasRuntime?: boolean | undefined;
}

/** Decides whether the host can run real nodes, and lists missing packages. A node needs busybox only to work offline. */
export function judgeHost(facts: HostFacts, options: HostWishes = {}): HostVerdict {
  const needsRuntime = !options.hasRuntime;
  const isDnf = facts.distribution === 'fedora' || facts.distribution === 'rhel';
  const isRhel = facts.distribution === 'rhel';
  // RHEL 10 has no CNI plugins. The package of the Kubernetes project does not bring iptables, which host ports need.
  const cniPackages =
    isRhel && (facts.distributionVersion ?? 0) >= 10
      ? ['kubernetes-cni', 'iptables-nft']
      : ['containernetworking-plugins'];
  const missing: readonly [boolean, string][] = [
    // Docker's package containerd.io contains runc, and conflicts with the package of that name.
    [needsRuntime && facts.containerdVersion === undefined, isRhel ? 'containerd.io' : 'containerd'],
    [needsRuntime && facts.runcVersion === undefined && !(isRhel && facts.containerdVersion === undefined), 'runc'],
    ...cniPackages.map((name): [boolean, string] => [facts.cniBin === undefined, name]),
    [!facts.nft, 'nftables'],
    [!facts.conntrack, isDnf ? 'conntrack-tools' : 'conntrack'],
    [!facts.ip, isDnf ? 'iproute' : 'iproute2'],
    [facts.busybox === undefined && options.busybox !== 'optional', isDnf ? 'busybox' : 'busybox-static'],
  ];
  const missingPackages = missing.filter(([absent]) => absent).map(([, name]) => name);
  const cgroups = facts.linux ? cgroupObstacle(facts) : undefined;
  const obstacles = [
    ...(facts.linux ? [] : ['this is not Linux']),
    // On other systems root would not help.
    ...(facts.root || !facts.linux ? [] : ['real nodes need root, as with sudo']),
    ...(facts.lacks.length > 0 ? [`this root lacks ${facts.lacks.join(', ')}`] : []),
    ...(cgroups ? [`${cgroups.problem} (${cgroups.remedy})`] : []),
    ...(facts.linux && !facts.nsenter ? ['nsenter (util-linux) is missing'] : []),
  ];
  const installable = missingPackages.length === 0 || facts.distribution !== undefined;
  const reasons = [...obstacles, ...(missingPackages.length > 0 ? [`missing: ${missingPackages.join(', ')}`] : [])];
  return {
    capable: obstacles.length === 0 && installable,
    ready: reasons.length === 0,
    missingPackages,
    installAdvice: installAdvice(facts.distribution, missingPackages),
    reasons,
  };
}

const epel = 'dnf install -y https://dl.fedoraproject.org/pub/epel/epel-release-latest-$(rpm -E %rhel).noarch.rpm';
const kubernetesRpms = 'https://pkgs.k8s.io/core:/stable:/v1.34/rpm/';

/** The commands that add the repositories of the packages that RHEL and its rebuilds lack. */
const rhelRepositories: Readonly<Record<string, string>> = {
  'containerd.io':
    'dnf install -y dnf-plugins-core && dnf config-manager --add-repo https://download.docker.com/linux/rhel/docker-ce.repo',
  'kubernetes-cni': `printf '%s\\n' '[kubernetes-cni]' name=kubernetes-cni baseurl=${kubernetesRpms} gpgcheck=1 gpgkey=${kubernetesRpms}repodata/repomd.xml.key includepkgs=kubernetes-cni >/etc/yum.repos.d/kubernetes-cni.repo`,
  busybox: epel,
  restic: epel,
};

/** How a user installs these packages, with the repositories that they need. */
export function installAdvice(distribution: HostFacts['distribution'], names: readonly string[]): string {
  if (distribution === undefined) return `Install what Debian calls ${names.join(', ')}`;
  if (distribution === 'debian') return `Run ./trireme install, or: apt-get install ${names.join(' ')}`;
  const install = `dnf install ${names.join(' ')}`;
  const repositories = distribution === 'rhel' ? names.flatMap((name) => getOwn(rhelRepositories, name) ?? []) : [];
  return repositories.length > 0
    ? `As root, add the repositories and install: ${[...new Set(repositories), install].join(' && ')}`
    : `Run ./trireme install, or: ${install}`;
}

/** Without the cpu and memory controllers, no container starts. */
export function cgroupObstacle({ cgroupMode, cgroupControllers, bootOptionsFile }: HostFacts): HostProblem | undefined {
  if (cgroupMode === 'none') return { problem: 'no cgroups are mounted', remedy: 'Mount cgroup2 at /sys/fs/cgroup' };
  if (!cgroupControllers.includes('memory')) {
    const where = bootOptionsFile ? `the one line in ${bootOptionsFile}` : "the kernel's command line";
    const instead = bootOptionsFile ? '' : ' in place of any cgroup_disable=memory';
    return {
      problem: 'the memory controller of cgroups is off',
      remedy: `Add cgroup_enable=memory to ${where}${instead}, and reboot`,
    };
  }
  if (cgroupControllers.includes('cpu')) return undefined;
  return {
    problem: 'the cpu controller of cgroups is off',
    remedy: "Remove cgroup_disable=cpu from the kernel's command line, or use a kernel with CONFIG_CGROUP_SCHED",
  };
}

/** Says why containers get no SELinux labels on a machine that has SELinux. */
export function selinuxWarning({ selinux }: HostFacts): HostProblem | undefined {
  const consequence = 'containers get no labels, and seLinuxOptions have no effect';
  if (selinux === 'permissive')
    return {
      problem: `SELinux is permissive: ${consequence}`,
      remedy: 'For labels, make SELinux enforcing and restart the agent',
    };
  if (selinux !== 'no-container-policy') return undefined;
  return {
    problem: `SELinux has no policy for containers: ${consequence}`,
    remedy: 'Install the package container-selinux, and restart the agent',
  };
}
