import { CodedError } from '@trireme/base';
import type { DiscoveredResource } from '@trireme/client';
import type { ApiObject, ResourceRef } from '@trireme/schema';

/** Splits 'KIND/NAME'. */
export function parseSubject(text: string): { readonly kind: string; readonly name: string } {
  const [kind, name, ...rest] = text.split('/');
  if (kind && name && rest.length === 0) return { kind, name };
  throw new CodedError('bad-subject', `explain "${text}": name one object as KIND/NAME, like pod/web`);
}

/** Finds a resource by any of its names in kubectl: 'deploy', 'Deployment', 'deployments.apps', 'deployments.v1.apps'. */
export function findResource(
  served: readonly DiscoveredResource[],
  kind: string,
  action = 'explain',
): ResourceRef<ApiObject> {
  const [name = '', ...rest] = kind.toLowerCase().split('.');
  const candidates = served.filter(({ ref }) =>
    ['', ref.group, `${ref.version}.${ref.group}`].includes(rest.join('.')),
  );
  const found =
    candidates.find(({ ref }) => ref.resource === name || ref.kind.toLowerCase() === name) ??
    candidates.find(({ shortNames }) => shortNames?.includes(name));
  if (found) return found.ref;
  throw new CodedError(
    'unknown-kind',
    `${action} "${kind}": the cluster has no such kind. List its kinds with: kubectl api-resources`,
  );
}
