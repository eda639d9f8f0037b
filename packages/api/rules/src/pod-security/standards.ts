import * as host from './checks/host-access.ts';
import * as kernel from './checks/kernel-confinement.ts';
import * as privileges from './checks/privileges.ts';
import { restrictedVolumes } from './checks/restricted-volumes.ts';
import type { CheckedPod, PodCheck, Violation } from './pod-check.ts';
import type { LevelVersion } from './security-policy.ts';

interface Standard {
  /** The check of each release that changed it, oldest first, with its minor version. */
  readonly since: readonly (readonly [minor: number, check: PodCheck])[];
  /** The standard of the baseline level that this one includes. */
  readonly replaces?: Standard;
}

const seLinuxTypes = ['container_t', 'container_init_t', 'container_kvm_t'];
const sysctls0 = [
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.ping_group_range',
  'net.ipv4.ip_unprivileged_port_start',
];
const sysctls27 = [...sysctls0, 'net.ipv4.ip_local_reserved_ports'];
const sysctls29 = [
  ...sysctls27,
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
];
const sysctls32 = [...sysctls29, 'net.ipv4.tcp_rmem', 'net.ipv4.tcp_wmem'];

/** Windows has none of these mechanisms, and validation refuses their fields in pods for Windows. */
const exceptWindows =
  (check: PodCheck): PodCheck =>
  (pod) =>
    pod.spec.os?.name === 'windows' ? undefined : check(pod);

/** Root in a user namespace is an unprivileged user of the node. */
const exceptUserNamespaces =
  (check: PodCheck): PodCheck =>
  (pod) =>
    pod.spec.hostUsers === false ? undefined : check(pod);

const capabilities: Standard = { since: [[0, privileges.baselineCapabilitiesOnly]] };
const hostPathVolumes: Standard = { since: [[0, host.hostPathVolumes]] };
const procMount: Standard = {
  since: [
    [0, kernel.procMount],
    [35, exceptUserNamespaces(kernel.procMount)],
  ],
};
const seccompProfile: Standard = {
  since: [
    [0, kernel.seccompAnnotations],
    [19, kernel.seccompProfile],
  ],
};

/** In the order of messages, which is that of upstream's check IDs. */
const baseline: readonly Standard[] = [
  { since: [[0, kernel.appArmorProfile]] },
  capabilities,
  { since: [[0, host.hostNamespaces]] },
  hostPathVolumes,
  { since: [[0, host.hostPorts]] },
  { since: [[34, host.hostProbesAndHooks]] },
  { since: [[0, privileges.privileged]] },
  procMount,
  {
    since: [
      [0, kernel.seLinuxOptions(seLinuxTypes)],
      [31, kernel.seLinuxOptions([...seLinuxTypes, 'container_engine_t'])],
    ],
  },
  seccompProfile,
  {
    since: [
      [0, kernel.sysctls(sysctls0)],
      [27, kernel.sysctls(sysctls27)],
      [29, kernel.sysctls(sysctls29)],
      [32, kernel.sysctls(sysctls32)],
    ],
  },
  { since: [[0, host.windowsHostProcess]] },
];

const restricted: readonly Standard[] = [
  {
    since: [
      [8, privileges.allowPrivilegeEscalation],
      [25, exceptWindows(privileges.allowPrivilegeEscalation)],
    ],
  },
  {
    since: [
      [22, privileges.droppedCapabilities],
      [25, exceptWindows(privileges.droppedCapabilities)],
    ],
    replaces: capabilities,
  },
  { since: [[35, kernel.procMount]], replaces: procMount },
  { since: [[0, restrictedVolumes]], replaces: hostPathVolumes },
  {
    since: [
      [0, privileges.runAsNonRoot],
      [35, exceptUserNamespaces(privileges.runAsNonRoot)],
    ],
  },
  {
    since: [
      [23, privileges.runAsUser],
      [35, exceptUserNamespaces(privileges.runAsUser)],
    ],
  },
  {
    since: [
      [19, kernel.requiredSeccompProfile],
      [25, exceptWindows(kernel.requiredSeccompProfile)],
    ],
    replaces: seccompProfile,
  },
];

/**
 * All violations of the Pod Security Standards at a level, by the rules of a Kubernetes version.
 * https://kubernetes.io/docs/concepts/security/pod-security-standards/
 */
export function violationsOf({ level, version }: LevelVersion, pod: CheckedPod): readonly Violation[] {
  if (level === 'privileged') return [];
  const minor = version === 'latest' ? Number.POSITIVE_INFINITY : version;
  const inForce = level === 'restricted' ? restricted.filter((standard) => checkAt(standard, minor)) : [];
  const replaced = new Set(inForce.map(({ replaces }) => replaces));
  const standards = [...baseline.filter((standard) => !replaced.has(standard)), ...inForce];
  return standards.flatMap((standard) => checkAt(standard, minor)?.(pod) ?? []);
}

function checkAt({ since }: Standard, minor: number): PodCheck | undefined {
  return since.findLast(([first]) => first <= minor)?.[1];
}

/** `privileged (container "a" must not set ...), hostPort (...)` */
export function violationsText(violations: readonly Violation[]): string {
  return violations.map(({ reason, detail }) => (detail === '' ? reason : `${reason} (${detail})`)).join(', ');
}
