import { getOwn, parseImageReference } from '@trireme/base';
import type { ImageInfo } from '@trireme/ports';
import { hexHash } from '@trireme/rules/volumes';
import type { PullCredential } from './pull-credentials.ts';

/**
 * Who may use an image that the kubelet pulled, by repository: 'docker.io/library/busybox'. Follows the policy
 * NeverVerifyPreloadedImages of https://kubernetes.io/docs/concepts/containers/images/#ensureimagepullcredentialverification
 */
export type ImageAccess = Readonly<Record<string, 'everyone' | readonly Grant[]>>;

/** Credentials that the registry accepted. */
interface Grant {
  readonly secretUid: string;
  readonly hash: string;
}

const maxGrants = 100;

function repositoryOf(image: string): string {
  const reference = parseImageReference(image);
  return reference ? `${reference.registry}/${reference.repository}` : image;
}

export function credentialHash({ auth }: PullCredential): string {
  return hexHash(JSON.stringify([auth.username, auth.password]));
}

/** Whether every pod may use the present image under this name: it was loaded, or pulled without credentials. */
export function isPublic(access: ImageAccess, image: string, present: ImageInfo): boolean {
  const repository = repositoryOf(image);
  if (getOwn(access, repository)) return getOwn(access, repository) === 'everyone';
  // The runtime also finds an image by its id, so a name counts as loaded only if the image has it.
  const names = [...present.repoTags, ...present.repoDigests];
  return Object.keys(access).length === 0 || names.some((name) => repositoryOf(name) === repository);
}

/** The first of a pod's credentials that has pulled the image. A Secret stays valid when its password is rotated. */
export function grantedCredential(
  access: ImageAccess,
  image: string,
  credentials: readonly PullCredential[],
): PullCredential | undefined {
  const grants = getOwn(access, repositoryOf(image)) ?? [];
  if (grants === 'everyone') return undefined;
  return credentials.find((each) =>
    grants.some(({ secretUid, hash }) => hash === credentialHash(each) || secretUid === each.secretUid),
  );
}

/** Adds a pull. `nobody`: its result is unknown, so the next pod must pull again. */
export function withPull(access: ImageAccess, image: string, by: PullCredential | 'everyone' | 'nobody'): ImageAccess {
  const repository = repositoryOf(image);
  const before = getOwn(access, repository) ?? [];
  if (before === 'everyone' || by === 'everyone') return { ...access, [repository]: 'everyone' };
  if (by === 'nobody') return { ...access, [repository]: before };
  const grant = { secretUid: by.secretUid, hash: credentialHash(by) };
  const isKnown = before.some(({ secretUid, hash }) => secretUid === grant.secretUid && hash === grant.hash);
  return isKnown ? access : { ...access, [repository]: [...before, grant].slice(-maxGrants) };
}
