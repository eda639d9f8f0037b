import { goQuote } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { hostSharingOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';

/**
 * Sysctls that any pod can set, because they affect only the pod, each with the first kernel version for which that is true.
 * https://kubernetes.io/docs/tasks/administer-cluster/sysctl-cluster/#safe-and-unsafe-sysctls
 */
const safeSince: Readonly<Record<string, readonly [major: number, minor: number]>> = {
  'kernel.shm_rmid_forced': [0, 0],
  'net.ipv4.ip_local_port_range': [0, 0],
  'net.ipv4.tcp_syncookies': [0, 0],
  'net.ipv4.ping_group_range': [0, 0],
  'net.ipv4.ip_unprivileged_port_start': [0, 0],
  'net.ipv4.ip_local_reserved_ports': [3, 16],
  'net.ipv4.tcp_keepalive_time': [4, 5],
  'net.ipv4.tcp_fin_timeout': [4, 6],
  'net.ipv4.tcp_keepalive_intvl': [4, 5],
  'net.ipv4.tcp_keepalive_probes': [4, 5],
  'net.ipv4.tcp_rmem': [4, 15],
  'net.ipv4.tcp_wmem': [4, 15],
};

export interface SysctlPolicy {
  /** '6.1.0-30-amd64' */
  readonly kernelVersion: string;
  /** Further sysctls that the node's administrator allows. A name that ends with '*' allows all with this prefix. */
  readonly allowedUnsafe: readonly string[];
}

/** The sysctls of a pod. Their names have dots as separators. */
export function sysctlsOf(pod: Pod): Readonly<Record<string, string>> {
  const sysctls = pod.spec.securityContext?.sysctls ?? [];
  return Object.fromEntries(sysctls.map(({ name, value }) => [withDots(name), value]));
}

/** Returns upstream's message if the pod sets a forbidden sysctl. */
export function sysctlProblem(pod: Pod, policy: SysctlPolicy): string | undefined {
  for (const name of Object.keys(sysctlsOf(pod))) {
    if (!isAllowed(name, policy)) return `forbidden sysctl: ${goQuote(name)} not allowlisted`;
    const sharing = hostSharingOf(name);
    const namespace = sharing === 'hostNetwork' ? 'Net' : 'IPC';
    if (sharing && pod.spec[sharing])
      return `forbidden sysctl: ${goQuote(name)} not allowed with host ${namespace} enabled`;
  }
  return undefined;
}

function isAllowed(name: string, { kernelVersion, allowedUnsafe }: SysctlPolicy): boolean {
  // A sysctl outside of namespaces would change the host.
  if (!hostSharingOf(name)) return false;
  const since = getOwn(safeSince, name);
  if (since && isAtLeast(kernelVersion, since)) return true;
  return allowedUnsafe
    .map(withDots)
    .some((allowed) => (allowed.endsWith('*') ? name.startsWith(allowed.slice(0, -1)) : name === allowed));
}

function isAtLeast(version: string, [major, minor]: readonly [number, number]): boolean {
  const [, actualMajor = '0', actualMinor = '0'] = /^(\d+)\.(\d+)/.exec(version) ?? [];
  return Number(actualMajor) > major || (Number(actualMajor) === major && Number(actualMinor) >= minor);
}

/** Converts 'net/ipv4/conf/eth0.1/forwarding' to 'net.ipv4.conf.eth0/1.forwarding'. The first separator tells the format. */
function withDots(name: string): string {
  if (name[name.search(/[./]/)] !== '/') return name;
  return name.replace(/[./]/g, (separator) => (separator === '/' ? '.' : '/'));
}
