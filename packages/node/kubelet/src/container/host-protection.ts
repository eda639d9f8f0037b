import type { AppArmorProfile, HostProtection } from '@trireme/ports';
import { containersOf } from '@trireme/rules/pods';
import type { AppArmorProfile as ApiProfile, Container, Pod } from '@trireme/schema/types/core/v1';

/** The deprecated annotation for the profile of a container: 'runtime/default', 'unconfined' or 'localhost/NAME'. */
const appArmorAnnotation = 'container.apparmor.security.beta.kubernetes.io/';

/**
 * The settings of a container for the host's security modules; they override those of the pod. Without a container, the
 * settings of the sandbox. It gets no AppArmor profile, because a profile for containers can forbid what the sandbox needs.
 */
export function hostProtection(pod: Pod, container?: Container): HostProtection {
  const shared = pod.spec.securityContext;
  const own = container?.securityContext;
  const appArmor = container && appArmorOf(pod, container);
  const seLinux = own?.seLinuxOptions ?? shared?.seLinuxOptions;
  return {
    ...(appArmor ? { appArmor } : {}),
    ...(seLinux ? { seLinux } : {}),
    ...(shared?.supplementalGroupsPolicy === 'Strict' ? { supplementalGroupsPolicy: 'strict' } : {}),
  };
}

/** Whether the pod asks for an AppArmor profile. */
export function needsAppArmor(pod: Pod): boolean {
  return [undefined, ...containersOf(pod.spec)].some(
    (container) => (appArmorOf(pod, container)?.type ?? 'unconfined') !== 'unconfined',
  );
}

function appArmorOf(pod: Pod, container: Container | undefined): AppArmorProfile | undefined {
  const own = container?.securityContext?.appArmorProfile;
  if (own) return fromApi(own);
  const annotation = container && pod.metadata.annotations?.[appArmorAnnotation + container.name];
  if (annotation) return fromAnnotation(annotation);
  const shared = pod.spec.securityContext?.appArmorProfile;
  return shared && fromApi(shared);
}

function fromApi({ type, localhostProfile = '' }: ApiProfile): AppArmorProfile {
  if (type === 'Localhost') return { type: 'localhost', name: localhostProfile };
  return { type: type === 'Unconfined' ? 'unconfined' : 'runtime-default' };
}

function fromAnnotation(text: string): AppArmorProfile {
  if (text.startsWith('localhost/')) return { type: 'localhost', name: text.slice('localhost/'.length) };
  return { type: text === 'unconfined' ? 'unconfined' : 'runtime-default' };
}
