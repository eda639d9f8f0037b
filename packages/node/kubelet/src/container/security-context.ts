import type {
  ContainerSecurityContext,
  ImageInfo,
  NamespaceOptions,
  SandboxSecurityContext,
  SeccompProfile,
  UserMappings,
} from '@trireme/ports';
import { containersOf } from '@trireme/rules/pods';
import type { SeccompProfile as ApiSeccompProfile, Container, Pod } from '@trireme/schema/types/core/v1';
import { describePod } from '../identity.ts';
import { hostProtection } from './host-protection.ts';

const maskedPaths = [
  '/proc/asound',
  '/proc/acpi',
  '/proc/interrupts',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
const readonlyPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

export function namespacesOf(pod: Pod, users?: UserMappings, targetContainerId?: string): NamespaceOptions {
  const { hostNetwork, hostIPC, hostPID, shareProcessNamespace } = pod.spec;
  const shared = {
    network: hostNetwork ? 'node' : 'pod',
    ipc: hostIPC ? 'node' : 'pod',
    ...(users ? { users } : {}),
  } as const;
  if (targetContainerId) return { ...shared, pid: 'target', targetContainerId };
  return { ...shared, pid: hostPID ? 'node' : shareProcessNamespace ? 'pod' : 'container' };
}

export interface SeccompSettings {
  /** The directory of profiles with the type Localhost. */
  readonly profileRoot: string;
  /** Containers without a profile get that of the runtime. */
  readonly confinesByDefault: boolean;
}

function seccompOf(profile: ApiSeccompProfile | undefined, settings: SeccompSettings): SeccompProfile {
  const type = profile?.type ?? (settings.confinesByDefault ? 'RuntimeDefault' : 'Unconfined');
  if (type === 'RuntimeDefault') return { type: 'runtime-default' };
  if (type === 'Localhost') return { type: 'localhost', path: `${settings.profileRoot}/${profile?.localhostProfile}` };
  return { type: 'unconfined' };
}

function supplementalGroups(pod: Pod): readonly number[] {
  const { fsGroup, supplementalGroups: groups = [] } = pod.spec.securityContext ?? {};
  return fsGroup === undefined ? groups : [fsGroup, ...groups];
}

export function sandboxSecurityContext(pod: Pod, users?: UserMappings): SandboxSecurityContext {
  const context = pod.spec.securityContext;
  return {
    namespaces: namespacesOf(pod, users),
    privileged: containersOf(pod.spec).some((container) => container.securityContext?.privileged),
    runAsUser: context?.runAsUser,
    // Runtimes reject a group without a user.
    runAsGroup: context?.runAsUser === undefined ? undefined : context.runAsGroup,
    supplementalGroups: supplementalGroups(pod),
    // The pod's profile is for its containers. It can forbid system calls that the sandbox needs.
    seccomp: { type: 'runtime-default' },
    ...hostProtection(pod),
  };
}

export function containerSecurityContext(
  pod: Pod,
  container: Container,
  image: ImageInfo,
  seccomp: SeccompSettings,
  options: { readonly users?: UserMappings | undefined; readonly targetContainerId?: string | undefined } = {},
): ContainerSecurityContext {
  const own = container.securityContext;
  const shared = pod.spec.securityContext;
  const privileged = own?.privileged ?? false;
  const unmasked = privileged || own?.procMount === 'Unmasked';
  // An image without a user runs as root. The user is always set, because runtimes reject a group without a user.
  const runAsUser = own?.runAsUser ?? shared?.runAsUser ?? image.uid ?? (image.username ? undefined : 0);
  return {
    namespaces: namespacesOf(pod, options.users, options.targetContainerId),
    privileged,
    addCapabilities: own?.capabilities?.add ?? [],
    dropCapabilities: own?.capabilities?.drop ?? [],
    ...(runAsUser !== undefined ? { runAsUser } : { runAsUsername: image.username }),
    runAsGroup: own?.runAsGroup ?? shared?.runAsGroup,
    supplementalGroups: supplementalGroups(pod),
    readonlyRootfs: own?.readOnlyRootFilesystem ?? false,
    noNewPrivileges: own?.allowPrivilegeEscalation === false,
    maskedPaths: unmasked ? [] : maskedPaths,
    readonlyPaths: unmasked ? [] : readonlyPaths,
    seccomp: privileged ? { type: 'unconfined' } : seccompOf(own?.seccompProfile ?? shared?.seccompProfile, seccomp),
    ...hostProtection(pod, container),
  };
}

/** Returns upstream's message if a container with runAsNonRoot would run as root. */
export function nonRootProblem(pod: Pod, container: Container, image: ImageInfo): string | undefined {
  const own = container.securityContext;
  const shared = pod.spec.securityContext;
  if (!(own?.runAsNonRoot ?? shared?.runAsNonRoot)) return undefined;
  const where = `(pod: "${describePod(pod)}", container: ${container.name})`;
  const asked = own?.runAsUser ?? shared?.runAsUser;
  if (asked !== undefined) {
    return asked === 0 ? `container's runAsUser breaks non-root policy ${where}` : undefined;
  }
  if (image.uid !== undefined && image.uid !== 0) return undefined;
  if (image.uid === undefined && image.username) {
    return `container has runAsNonRoot and image has non-numeric user (${image.username}), cannot verify user is non-root ${where}`;
  }
  return `container has runAsNonRoot and image will run as root ${where}`;
}
