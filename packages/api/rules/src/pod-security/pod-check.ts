import type { Container, PodSecurityContext, PodSpec, SecurityContext } from '@trireme/schema/types/core/v1';
import type { ObjectMeta } from '@trireme/schema/types/meta/v1';

/** A pod, or the template of one. */
export interface CheckedPod {
  readonly metadata?: Pick<ObjectMeta, 'annotations'> | undefined;
  readonly spec: PodSpec;
}

/** `allowPrivilegeEscalation != false`, and as detail the containers and what each must set. */
export interface Violation {
  readonly reason: string;
  readonly detail: string;
}

/** Returns undefined for a pod that passes. */
export type PodCheck = (pod: CheckedPod) => Violation | undefined;

/** All containers, ephemeral ones included, in the order in which upstream's messages name them. */
export function everyContainer(spec: PodSpec): readonly Container[] {
  return [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])] as Container[];
}

export function namesOf(items: readonly { readonly name: string }[]): readonly string[] {
  return items.map(({ name }) => name);
}

/** `"a", "b"` */
export function quoted(items: readonly string[]): string {
  return items.map((item) => `"${item}"`).join(', ');
}

/** `container` or `containers` */
export function plural(noun: string, items: readonly unknown[]): string {
  return items.length === 1 ? noun : `${noun}s`;
}

/** `container "a"` or `containers "a", "b"` */
export function containersText(names: readonly string[]): string {
  return `${plural('container', names)} ${quoted(names)}`;
}

export function sortedSet(items: readonly string[]): readonly string[] {
  return [...new Set(items)].sort();
}

/** The fields that a pod can set for all its containers, and each container for itself. */
export type SharedContext = Pick<SecurityContext, keyof SecurityContext & keyof PodSecurityContext>;

export interface Setters {
  /** `pod and container "a"`. Empty if there are none. */
  readonly text: string;
  readonly contexts: readonly SharedContext[];
}

/** The security contexts, of the pod and of containers, that set a forbidden value. */
export function settersOf(spec: PodSpec, isForbidden: (context: SharedContext) => boolean): Setters {
  const own = spec.securityContext && isForbidden(spec.securityContext) ? [spec.securityContext] : [];
  const containers = everyContainer(spec).filter(
    ({ securityContext }) => securityContext && isForbidden(securityContext),
  );
  const texts = [...own.map(() => 'pod'), ...(containers.length > 0 ? [containersText(namesOf(containers))] : [])];
  const contexts = [...own, ...containers.map(({ securityContext }) => securityContext as SharedContext)];
  return { text: texts.join(' and '), contexts };
}
