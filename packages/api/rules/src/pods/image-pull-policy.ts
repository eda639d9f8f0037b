import { parseImageReference } from '@trireme/base';
import type { Container } from '@trireme/schema/types/core/v1';

export type PullPolicy = NonNullable<Container['imagePullPolicy']>;

/** 'Always' for the tag 'latest', named or implied, since that tag moves. An invalid name gives 'IfNotPresent'. */
export function defaultPullPolicy(image: string): PullPolicy {
  const reference = parseImageReference(image);
  if (!reference) return 'IfNotPresent';
  const tag = reference.tag ?? (reference.digest ? undefined : 'latest');
  return tag === 'latest' ? 'Always' : 'IfNotPresent';
}

/** The container's own policy or, for a container that the API has not defaulted, the default of its image. */
export function pullPolicyOf({ image, imagePullPolicy }: Pick<Container, 'image' | 'imagePullPolicy'>): PullPolicy {
  return imagePullPolicy || defaultPullPolicy(image ?? '');
}
