import type { FieldPath } from '@trireme/api-machinery';
import { dnsLabelErrors, dnsSubdomainErrors, fieldErrors } from '@trireme/api-machinery';
import { utf8Length } from '@trireme/base';
import type { PodSpec, WindowsSecurityContextOptions } from '@trireme/schema/types/core/v1';
import type { Findings } from '../field-rules.ts';
import { mustBeOneOfIfSet, mustFitIfGiven } from '../field-rules.ts';
import { allContainers } from './all-containers.ts';

const systems = ['linux', 'windows'];
const notForWindows = 'cannot be set for a windows pod';

/** Fields of the security contexts of pods and containers. */
const linuxOnly = [
  'allowPrivilegeEscalation',
  'appArmorProfile',
  'capabilities',
  'fsGroup',
  'fsGroupChangePolicy',
  'privileged',
  'procMount',
  'readOnlyRootFilesystem',
  'runAsGroup',
  'runAsUser',
  'seLinuxChangePolicy',
  'seLinuxOptions',
  'seccompProfile',
  'supplementalGroups',
  'supplementalGroupsPolicy',
  'sysctls',
];

/** A pod that names its operating system cannot have the settings of the other. */
export function* validateOperatingSystem(spec: PodSpec, path: FieldPath): Findings {
  if (!spec.os) return;
  const system = spec.os.name;
  if (system) yield* mustBeOneOfIfSet(path.child('os'), system, systems);
  else yield fieldErrors.required(path.child('os', 'name'));
  yield* validateContext(system, spec.securityContext, path.child('securityContext'));
  if (system === 'windows') {
    yield* forbidSet(spec, ['hostUsers', 'shareProcessNamespace'], path, notForWindows);
    for (const name of ['hostPID', 'hostIPC'] as const)
      if (spec[name]) yield fieldErrors.forbidden(path.child(name), notForWindows);
  }
  for (const [{ securityContext }, item] of allContainers(spec, path)) {
    yield* validateContext(system, securityContext, item.child('securityContext'));
  }
}

function* validateContext(system: string, context: object = {}, path: FieldPath): Findings {
  if (system === 'windows') yield* forbidSet(context, linuxOnly, path, notForWindows);
  if (system === 'linux')
    yield* forbidSet(context, ['windowsOptions'], path, 'windows options cannot be set for a linux pod');
}

function* forbidSet(object: object, names: readonly string[], path: FieldPath, message: string): Findings {
  for (const [name, value] of Object.entries(object)) {
    const isSet = Array.isArray(value) ? value.length > 0 : value !== undefined;
    if (isSet && names.includes(name)) yield fieldErrors.forbidden(path.child(name), message);
  }
}

const maxCredentialKiB = 64;

export function* validateWindowsOptions(options: WindowsSecurityContextOptions = {}, path: FieldPath): Findings {
  const { gmsaCredentialSpec: credential, runAsUserName: account } = options;
  yield* mustFitIfGiven(dnsSubdomainErrors, path.child('gmsaCredentialSpecName'), options.gmsaCredentialSpecName);
  yield* mustFitIfGiven(credentialErrors, path.child('gmsaCredentialSpec'), credential);
  yield* mustFitIfGiven(accountErrors, path.child('runAsUserName'), account);
}

function credentialErrors(text: string): readonly string[] {
  if (text === '') return ['gmsaCredentialSpec cannot be an empty string'];
  return utf8Length(text) > maxCredentialKiB * 1024
    ? [`gmsaCredentialSpec size must be under ${maxCredentialKiB} KiB`]
    : [];
}

const netBiosName = /^(?!\.)[^\\/:*?"<>|]{1,15}$/;
const isDomain = (text: string): boolean =>
  netBiosName.test(text) || text.split('.').every((label) => dnsLabelErrors(label.toLowerCase()).length === 0);

/** An account of Windows is 'user' or 'domain\user'. */
function accountErrors(account: string): readonly string[] {
  if (account === '') return ['runAsUserName cannot be an empty string'];
  if (/(?=\p{ASCII})\p{Cc}/u.test(account)) return ['runAsUserName cannot contain control characters'];
  const [user = '', domain, ...others] = account.split('\\').reverse();
  if (others.length > 0) return ['runAsUserName cannot contain more than one backslash'];
  const faults: readonly (readonly [boolean, string])[] = [
    [utf8Length(domain ?? '') >= 256, 'Domain length must be under 256 characters'],
    [domain !== undefined && !isDomain(domain), "Domain doesn't match the NetBios nor the DNS format"],
    [user === '', 'User cannot be empty'],
    [utf8Length(user) > 104, 'User length must not be longer than 104 characters'],
    [/^[. ]+$/.test(user), 'User cannot contain only periods or spaces'],
    [/["/:;|=,+*?<>@[\]]/.test(user), 'User cannot contain the following characters: "/\\:;|=,+*?<>@[]'],
  ];
  return faults.flatMap(([applies, message]) => (applies ? [`runAsUserName's ${message}`] : []));
}

/** Either all containers of a pod are processes of a Windows host, and use its network, or none is. */
export function* validateHostProcesses(spec: PodSpec, path: FieldPath): Findings {
  const usual = spec.securityContext?.windowsOptions?.hostProcess;
  const choices = new Set<boolean>();
  for (const [{ securityContext }, item] of allContainers(spec, path)) {
    const own = securityContext?.windowsOptions?.hostProcess ?? usual ?? false;
    choices.add(own);
    if (usual === undefined || own === usual) continue;
    const message = `pod hostProcess value must be identical if both are specified, was ${usual}`;
    yield fieldErrors.invalid(item.child('securityContext', 'windowsOptions', 'hostProcess'), own, message);
  }
  if (!choices.has(true)) return;
  if (choices.has(false)) {
    yield fieldErrors.invalid(
      path,
      '',
      'If pod contains any hostProcess containers then all containers must be HostProcess containers',
    );
  }
  if (spec.hostNetwork) return;
  yield fieldErrors.invalid(
    path.child('hostNetwork'),
    false,
    'hostNetwork must be true if pod contains any hostProcess containers',
  );
}
