import { dnsLabelErrors, type FieldPath, fieldPath, tryParseQuantity } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { Container, EnvVar, PodSpec, PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { ipWarnings } from '../../ip-rules.ts';
import { allContainers } from '../all-containers.ts';
import { placementWarnings } from './placement-warnings.ts';
import { portWarnings } from './port-warnings.ts';
import { volumeWarnings } from './volume-warnings.ts';

/** Warns of duplicates in a list that clients merge by this value. */
function* repeated(values: readonly (string | undefined)[], what: string, path: FieldPath): Iterable<string> {
  for (const [i, value] of values.entries()) {
    if (isRepeatedAt(values, i)) yield `${path.index(i).child(what)}: duplicate ${what} "${value ?? ''}"`;
  }
}

/** Warnings for values that are valid but probably a mistake. The texts are upstream's. */
export function* podSpecWarnings(spec: PodSpec, path: FieldPath): Iterable<string> {
  yield* placementWarnings(spec, path);
  yield* volumeWarnings(spec.volumes ?? [], path.child('volumes'));
  const aliases = (spec.hostAliases ?? []).map(({ ip }) => ip);
  yield* repeated(aliases, 'ip', path.child('hostAliases'));
  const secrets = (spec.imagePullSecrets ?? []).map(({ name }) => name);
  yield* repeated(secrets, 'name', path.child('imagePullSecrets'));
  for (const [i, name] of secrets.entries()) {
    if (!name) yield `${path.child('imagePullSecrets').index(i).child('name')}: invalid empty name ""`;
  }
  yield* containerWarnings(spec, path);
  yield* portWarnings(spec, path);
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) {
    yield `${path.child('terminationGracePeriodSeconds')}: must be >= 0; negative values are invalid and will be treated as 1`;
  }
  for (const [i, ip] of (spec.dnsConfig?.nameservers ?? []).entries()) {
    yield* ipWarnings(path.child('dnsConfig').child('nameservers').index(i), ip);
  }
  for (const [i, ip] of aliases.entries()) yield* ipWarnings(path.child('hostAliases').index(i).child('ip'), ip);
}

/** Warnings for the pod template of a workload. An update that does not change the generation causes none. */
export function templateWarnings(
  workload: ApiObject & { readonly spec: { readonly template?: PodTemplateSpec | undefined } },
  old: ApiObject | undefined,
): readonly string[] {
  const spec = workload.spec.template?.spec;
  if (!spec || (old && old.metadata.generation === workload.metadata.generation)) return [];
  return [...podSpecWarnings(spec, fieldPath('spec', 'template', 'spec'))];
}

/** As `templateWarnings`, for workloads whose name becomes part of the names of their pods. */
export function namedTemplateWarnings(
  workload: Parameters<typeof templateWarnings>[0],
  old: ApiObject | undefined,
): readonly string[] {
  return [...(old ? [] : nameWarnings(workload.metadata.name)), ...templateWarnings(workload, old)];
}

/** Warns of a workload's name that is no valid hostname. */
export function nameWarnings(name = ''): readonly string[] {
  const problems = dnsLabelErrors(name);
  return problems.length === 0 ? [] : [hostnameWarning('Pod names and hostnames', problems)];
}

/** The warning for a name that is no DNS label: some programs do not resolve such hostnames. */
export function hostnameWarning(use: string, problems: readonly string[]): string {
  return `metadata.name: this is used in ${use}, which can result in surprising behavior; a DNS label is recommended: [${problems.join(' ')}]`;
}

/** True if a repeated variable uses its earlier value, as in PATH=$(PATH):/bin. */
function buildsOnEarlier({ name, value = '', valueFrom }: EnvVar): boolean {
  const reference = `$(${name})`;
  return !valueFrom && value !== reference && value.includes(reference);
}

/** Warns of a variable that is set twice: the later value wins, and clients that merge by name may drop one of them. */
function* hiddenVariables(env: readonly EnvVar[], path: FieldPath): Iterable<string> {
  const names = new Set<string>();
  for (const [i, variable] of env.entries()) {
    if (names.has(variable.name) && !buildsOnEarlier(variable)) {
      yield `${path.index(i)}: hides previous definition of "${variable.name}", which may be dropped when using apply`;
    }
    names.add(variable.name);
  }
}

/** Warns of fractions of a byte: '500m' of memory is half a byte, and was probably meant as 500 megabytes. */
function* fractionalBytes({ resources = {} }: Container, path: FieldPath): Iterable<string> {
  for (const resource of ['memory', 'ephemeral-storage']) {
    for (const list of ['limits', 'requests'] as const) {
      const amount = resources[list]?.[resource];
      const nanos = amount === undefined ? undefined : tryParseQuantity(amount)?.nanos;
      if (nanos === undefined || nanos % 1_000_000_000n === 0n) continue;
      yield `${path.child('resources', list).key(resource)}: fractional byte value "${amount}" is invalid, must be an integer`;
    }
  }
}

function* containerWarnings(spec: PodSpec, path: FieldPath): Iterable<string> {
  for (const [container, at] of allContainers(spec, path)) {
    yield* fractionalBytes(container, at);
    yield* hiddenVariables(container.env ?? [], at.child('env'));
  }
}
