import type { FieldPath } from '@trireme/api-machinery';
import { fieldErrors, fieldPath, goQuote, semanticEqual } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { AppArmorProfile, Container, Pod, PodSpec, SeccompProfile } from '@trireme/schema/types/core/v1';
import type { Findings } from '../field-rules.ts';
import { mustDescend } from '../field-rules.ts';
import { each, over } from '../fill.ts';
import { allContainers } from './all-containers.ts';
import { profileTypes, validateAppArmor } from './validate-security.ts';

// Before pods had fields for their seccomp and AppArmor profiles, annotations named them.

type Annotations = Readonly<Record<string, string>>;
type Profile = SeccompProfile | AppArmorProfile;

export const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';
const seccompPrefix = 'container.seccomp.security.alpha.kubernetes.io/';
const seccompOfPod = 'seccomp.security.alpha.kubernetes.io/pod';
const localPrefix = 'localhost/';

function profileOf(annotation: string): Profile | undefined {
  if (annotation.startsWith(localPrefix))
    return { type: 'Localhost', localhostProfile: annotation.slice(localPrefix.length) };
  if (annotation === 'runtime/default') return { type: 'RuntimeDefault' };
  return annotation === 'unconfined' ? { type: 'Unconfined' } : undefined;
}

const seccompProfileOf = (annotation: string): Profile | undefined =>
  profileOf(annotation === 'docker/default' ? 'runtime/default' : annotation);

export function* validateProfileAnnotations(annotations: Annotations, spec: PodSpec, path: FieldPath): Findings {
  let names: ReadonlySet<string> | undefined;
  for (const [key, value] of Object.entries(annotations)) {
    if (key === seccompOfPod || key.startsWith(seccompPrefix)) {
      const profile = seccompProfileOf(value);
      if (profile) yield* mustDescend(path.child(key), profile.localhostProfile ?? '');
      else yield fieldErrors.invalid(path.child(key), value, 'must be a valid seccomp profile');
    }
    if (!key.startsWith(appArmorPrefix)) continue;
    const wanted = key.slice(appArmorPrefix.length);
    names ??= new Set([...allContainers(spec, path)].map(([{ name }]) => name));
    if (!names.has(wanted)) yield fieldErrors.invalid(path.key(key), wanted, 'container not found');
    if (value !== '' && !profileOf(value))
      yield fieldErrors.invalid(path.key(key), value, `invalid AppArmor profile name: ${goQuote(value)}`);
  }
}

/** A field must name the same profile as its annotation. `path` is that of the spec. */
export function* validateProfilesAgree(annotations: Annotations | undefined, spec: PodSpec, path: FieldPath): Findings {
  if (!annotations) return;
  const mustAgree = function* (
    module: 'seccomp' | 'apparmor',
    key: string,
    field: Profile | undefined,
    owner: FieldPath,
  ): Findings {
    const annotation = getOwn(annotations, key);
    if (!field || annotation === undefined || !profileTypes.includes(field.type)) return;
    const named = module === 'seccomp' ? seccompProfileOf(annotation) : profileOf(annotation);
    const at = owner.child('securityContext', module === 'seccomp' ? 'seccompProfile' : 'appArmorProfile');
    if (named?.type !== field.type)
      yield fieldErrors.forbidden(at.child('type'), `${module} type in annotation and field must match`);
    else if (field.type === 'Localhost' && named.localhostProfile !== field.localhostProfile) {
      yield fieldErrors.forbidden(at.child('localhostProfile'), `${module} profile in annotation and field must match`);
    }
  };
  yield* mustAgree('seccomp', seccompOfPod, spec.securityContext?.seccompProfile, path);
  for (const [{ name, securityContext: own }, item] of allContainers(spec, path)) {
    yield* mustAgree('seccomp', seccompPrefix + name, own?.seccompProfile, item);
    if (spec.os?.name === 'windows') continue;
    yield* mustAgree(
      'apparmor',
      appArmorPrefix + name,
      own?.appArmorProfile ?? spec.securityContext?.appArmorProfile,
      item,
    );
  }
}

/** Copies the AppArmor annotations of a new pod to the containers that have no profile of their own. */
export function withAnnotatedAppArmor(pod: Pod): Pod {
  const { annotations } = pod.metadata;
  if (!annotations || pod.spec.os?.name === 'windows') return pod;
  const annotated = each<Container>((container) => {
    const profile = profileOf(getOwn(annotations, appArmorPrefix + container.name) ?? '');
    if (
      !profile ||
      container.securityContext?.appArmorProfile ||
      semanticEqual(profile, pod.spec.securityContext?.appArmorProfile)
    )
      return container;
    if ([...validateAppArmor(profile, fieldPath())].length > 0) return container;
    return { ...container, securityContext: { ...container.securityContext, appArmorProfile: profile } };
  });
  return over(pod, 'spec', (spec) => over(over(spec, 'initContainers', annotated), 'containers', annotated));
}
