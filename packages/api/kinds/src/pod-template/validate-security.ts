import { type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { utf8Length } from '@trireme/base';
import { hostSharingOf } from '@trireme/rules/pods';
import type {
  AppArmorProfile,
  PodSecurityContext,
  PodSpec,
  SeccompProfile,
  SecurityContext,
  Sysctl,
} from '@trireme/schema/types/core/v1';
import { type Findings, mustBeId, mustBeOneOf, mustBeOneOfIfSet, mustBeSet, mustDescend } from '../field-rules.ts';
import { allContainers } from './all-containers.ts';
import { validateWindowsOptions } from './validate-operating-system.ts';

export const profileTypes = ['Localhost', 'RuntimeDefault', 'Unconfined'];
const sysctlForm = '([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
const wholeSysctl = new RegExp(`^${sysctlForm}$`);
const maxSysctlLength = 253;
const maxProfileBytes = 4095;

function* validateSeccomp(profile: SeccompProfile | undefined, path: FieldPath): Findings {
  if (!profile) return;
  if (!profile.type) {
    yield fieldErrors.required(path.child('type'), 'type is required when seccompProfile is set');
  } else yield* mustBeOneOf(path.child('type'), profile.type, profileTypes);
  const local = profile.localhostProfile;
  if (profile.type === 'Localhost') {
    if (local === undefined) {
      yield fieldErrors.required(path.child('localhostProfile'), 'must be set when seccomp type is Localhost');
    } else yield* mustDescend(path.child('localhostProfile'), local);
  } else if (local !== undefined) {
    const message = 'can only be set when seccomp type is Localhost';
    yield fieldErrors.invalid(path.child('localhostProfile'), local, message);
  }
}

export function* validateAppArmor(profile: AppArmorProfile | undefined, path: FieldPath): Findings {
  if (!profile) return;
  const local = profile.localhostProfile;
  if (profile.type === 'Localhost') {
    if (local && local !== local.trim()) {
      yield fieldErrors.invalid(path.child('localhostProfile'), local, 'must not be padded with whitespace');
    } else yield* mustBeSet(path.child('localhostProfile'), local, 'must be set when AppArmor type is Localhost');
    if (utf8Length(local ?? '') > maxProfileBytes)
      yield fieldErrors.tooLong(path.child('localhostProfile'), maxProfileBytes);
  } else if (profileTypes.includes(profile.type)) {
    if (local !== undefined) {
      const message = 'can only be set when AppArmor type is Localhost';
      yield fieldErrors.invalid(path.child('localhostProfile'), local, message);
    }
  } else if (!profile.type) {
    yield fieldErrors.required(path.child('type'), 'type is required when appArmorProfile is set');
  } else yield fieldErrors.notSupported(path.child('type'), profile.type, profileTypes);
}

/** Checks the security context of a container. */
export function* validateSecurityContext(context: SecurityContext, hostUsers: boolean, path: FieldPath): Findings {
  yield* mustBeId(path.child('runAsUser'), context.runAsUser);
  yield* mustBeId(path.child('runAsGroup'), context.runAsGroup);
  yield* mustBeOneOfIfSet(path.child('procMount'), context.procMount, ['Default', 'Unmasked']);
  if (hostUsers && context.procMount === 'Unmasked') {
    yield fieldErrors.invalid(
      path.child('procMount'),
      context.procMount,
      '`hostUsers` must be false to use `Unmasked`',
    );
  }
  yield* validateSeccomp(context.seccompProfile, path.child('seccompProfile'));
  if (context.allowPrivilegeEscalation === false) {
    if (context.privileged) {
      const message = 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true';
      yield fieldErrors.invalid(path, context, message);
    }
    if (context.capabilities?.add?.includes('CAP_SYS_ADMIN')) {
      const message = 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN';
      yield fieldErrors.invalid(path, context, message);
    }
  }
  yield* validateWindowsOptions(context.windowsOptions, path.child('windowsOptions'));
  yield* validateAppArmor(context.appArmorProfile, path.child('appArmorProfile'));
}

function* validateSysctls(sysctls: readonly Sysctl[], spec: PodSpec, path: FieldPath): Findings {
  const names = new Set<string>();
  for (const [i, { name }] of sysctls.entries()) {
    const namePath = path.index(i).child('name');
    if (!name) yield fieldErrors.required(namePath);
    else if (name.length > maxSysctlLength || !wholeSysctl.test(name)) {
      const message = `must have at most ${maxSysctlLength} characters and match regex ^${sysctlForm}$`;
      yield fieldErrors.invalid(namePath, name, message);
    } else if (names.has(name)) yield fieldErrors.duplicate(namePath, name);
    names.add(name);
    const sharing = hostSharingOf(name);
    if (sharing && spec[sharing])
      yield fieldErrors.invalid(namePath, name, `may not be specified when '${sharing}' is true`);
  }
}

/** Checks the security context of a pod. */
export function* validatePodSecurity(context: PodSecurityContext, spec: PodSpec, path: FieldPath): Findings {
  yield* mustBeId(path.child('fsGroup'), context.fsGroup);
  yield* mustBeId(path.child('runAsUser'), context.runAsUser);
  yield* mustBeId(path.child('runAsGroup'), context.runAsGroup);
  for (const [i, group] of (context.supplementalGroups ?? []).entries()) {
    yield* mustBeId(path.child('supplementalGroups').index(i), group);
  }

  yield* validateSysctls(context.sysctls ?? [], spec, path.child('sysctls'));
  yield* mustBeOneOfIfSet(path.child('fsGroupChangePolicy'), context.fsGroupChangePolicy, ['Always', 'OnRootMismatch']);
  yield* mustBeOneOfIfSet(path.child('seLinuxChangePolicy'), context.seLinuxChangePolicy, ['MountOption', 'Recursive']);
  yield* mustBeOneOfIfSet(path.child('supplementalGroupsPolicy'), context.supplementalGroupsPolicy, [
    'Merge',
    'Strict',
  ]);
  yield* validateSeccomp(context.seccompProfile, path.child('seccompProfile'));
  yield* validateWindowsOptions(context.windowsOptions, path.child('windowsOptions'));
  yield* validateAppArmor(context.appArmorProfile, path.child('appArmorProfile'));
}

/** Some namespaces of the host cannot be combined with others of the pod. */
export function* validateNamespaces(spec: PodSpec, path: FieldPath): Findings {
  if (spec.shareProcessNamespace && spec.hostPID) {
    const message = 'ShareProcessNamespace and HostPID cannot both be enabled';
    yield fieldErrors.invalid(path.child('shareProcessNamespace'), true, message);
  }
  if (spec.hostUsers !== false) return;
  const message = 'when `hostUsers` is false';
  // As upstream, two of these names begin with a capital letter.
  for (const [name, isSet] of Object.entries({
    hostNetwork: spec.hostNetwork,
    HostPID: spec.hostPID,
    HostIPC: spec.hostIPC,
  })) {
    if (isSet) yield fieldErrors.forbidden(path.child(name), message);
  }
  for (const [{ volumeDevices }, item] of allContainers(spec, path)) {
    if (volumeDevices?.length) yield fieldErrors.forbidden(item.child('volumeDevices'), message);
  }
}
