import { goQuote } from '@trireme/api-machinery';
import type { SELinuxOptions } from '@trireme/schema/types/core/v1';
import {
  containersText,
  everyContainer,
  namesOf,
  type PodCheck,
  plural,
  quoted,
  settersOf,
  sortedSet,
} from '../pod-check.ts';

const confinedTypes = ['RuntimeDefault', 'Localhost'];
const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';

export const appArmorProfile: PodCheck = ({ metadata, spec }) => {
  const { text, contexts } = settersOf(
    spec,
    ({ appArmorProfile }) => appArmorProfile !== undefined && !confinedTypes.includes(appArmorProfile.type),
  );
  const annotations = Object.entries(metadata?.annotations ?? {})
    .filter(([key, value]) => key.startsWith(appArmorPrefix) && !isConfiningAnnotation(value))
    .map(([key, value]) => `${key}=${goQuote(value)}`)
    .sort();
  const setters = [text, annotations.length > 0 && plural('annotation', annotations)].filter(Boolean);
  if (setters.length === 0) return undefined;
  const values = [...sortedSet(contexts.map((context) => context.appArmorProfile?.type ?? '')), ...annotations];
  const detail = `${setters.join(' and ')} must not set AppArmor profile type to ${quoted(values)}`;
  return { reason: plural('forbidden AppArmor profile', values), detail };
};

function isConfiningAnnotation(value: string): boolean {
  return value === '' || value === 'runtime/default' || value.startsWith('localhost/');
}

/** Allows these types, and no user or role. */
export function seLinuxOptions(allowedTypes: readonly string[]): PodCheck {
  const isForbidden = ({ type, user, role }: SELinuxOptions): boolean =>
    (!!type && !allowedTypes.includes(type)) || !!user || !!role;
  return ({ spec }) => {
    const { text, contexts } = settersOf(
      spec,
      (context) => !!context.seLinuxOptions && isForbidden(context.seLinuxOptions),
    );
    if (text === '') return undefined;
    const options = contexts.flatMap((context) => context.seLinuxOptions ?? []);
    const types = sortedSet(options.flatMap(({ type }) => (type && !allowedTypes.includes(type) ? [type] : [])));
    const problems = [
      types.length > 0 && `${plural('type', types)} ${quoted(types)}`,
      options.some(({ user }) => user) && 'user may not be set',
      options.some(({ role }) => role) && 'role may not be set',
    ].filter(Boolean);
    const detail = `${text} set forbidden securityContext.seLinuxOptions: ${problems.join('; ')}`;
    return { reason: 'seLinuxOptions', detail };
  };
}

const seccompPodAnnotation = 'seccomp.security.alpha.kubernetes.io/pod';
const seccompContainerPrefix = 'container.seccomp.security.alpha.kubernetes.io/';

/** The rule of the releases before seccompProfile became a field. */
export const seccompAnnotations: PodCheck = ({ metadata, spec }) => {
  const keys = [seccompPodAnnotation, ...namesOf(everyContainer(spec)).map((name) => seccompContainerPrefix + name)];
  const forbidden = sortedSet(
    keys.flatMap((key) => {
      const value = metadata?.annotations?.[key];
      const isAllowed =
        value === undefined || value === 'docker/default' || (value !== '' && isConfiningAnnotation(value));
      return isAllowed ? [] : [`${key}=${goQuote(value)}`];
    }),
  );
  if (forbidden.length === 0) return undefined;
  return { reason: 'seccompProfile', detail: `forbidden ${plural('annotation', forbidden)} ${forbidden.join(', ')}` };
};

export const seccompProfile: PodCheck = ({ spec }) => {
  const { text, contexts } = settersOf(
    spec,
    (context) => context.seccompProfile !== undefined && !confinedTypes.includes(context.seccompProfile.type),
  );
  if (text === '') return undefined;
  const types = sortedSet(contexts.map((context) => context.seccompProfile?.type ?? ''));
  const detail = `${text} must not set securityContext.seccompProfile.type to ${quoted(types)}`;
  return { reason: 'seccompProfile', detail };
};

export const requiredSeccompProfile: PodCheck = (pod) => {
  const { spec } = pod;
  const forbidden = seccompProfile(pod);
  if (forbidden || spec.securityContext?.seccompProfile) return forbidden;
  const unset = namesOf(everyContainer(spec).filter(({ securityContext }) => !securityContext?.seccompProfile));
  if (unset.length === 0) return undefined;
  const rule = 'must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"';
  return { reason: 'seccompProfile', detail: `pod or ${containersText(unset)} ${rule}` };
};

export const procMount: PodCheck = ({ spec }) => {
  const containers = everyContainer(spec).filter(
    ({ securityContext }) => securityContext?.procMount !== undefined && securityContext.procMount !== 'Default',
  );
  if (containers.length === 0) return undefined;
  const types = sortedSet(containers.map(({ securityContext }) => securityContext?.procMount ?? ''));
  const detail = `${containersText(namesOf(containers))} must not set securityContext.procMount to ${quoted(types)}`;
  return { reason: 'procMount', detail };
};

export function sysctls(allowed: readonly string[]): PodCheck {
  return ({ spec }) => {
    const forbidden = namesOf(spec.securityContext?.sysctls ?? []).filter((name) => !allowed.includes(name));
    return forbidden.length === 0 ? undefined : { reason: 'forbidden sysctls', detail: forbidden.join(', ') };
  };
}
