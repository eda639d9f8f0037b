import { isStatus, statusErrors } from '@trireme/api-machinery';
import { type DiscoveredResource, findResource, requestJson } from '@trireme/client';
import { resourcePath, withQuery } from '@trireme/client/paths';
import type { HttpTransport } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { type Release, type ReleaseName, recordResources, recordSelector, releasesOf } from '../release.ts';

/** True if a user's name of a kind stands for Helm's releases. A served kind of that name, such as Crossplane's Release, comes first. */
export function meansReleases(served: readonly DiscoveredResource[], kind: string): boolean {
  if (!/^(helm|releases?((\.v3)?\.helm\.sh)?)$/i.test(kind)) return false;
  try {
    return !findResource(served, kind);
  } catch {
    return true;
  }
}

/** Requests only metadata. Throws if the user may not list Secrets, since an empty answer would say that there is no release. */
export async function listReleases(
  transport: HttpTransport,
  { namespace, name }: { readonly namespace?: string | undefined; readonly name?: string | undefined },
): Promise<readonly Release[]> {
  const headers = { accept: 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' };
  const list = async (ref: ResourceRef): Promise<readonly ApiObject[]> => {
    const path = withQuery(resourcePath(ref, namespace), { labelSelector: recordSelector(name) });
    const { items } = await requestJson<{ items: readonly ApiObject[] | null }>(transport, { path, headers });
    return (items ?? []).map((item) => ({ ...item, kind: ref.kind }));
  };
  const lists = await Promise.all([
    list(recordResources.secret),
    list(recordResources.configmap).catch((error: unknown) =>
      isStatus(error, 'Forbidden') ? [] : Promise.reject(error),
    ),
  ]);
  return releasesOf(lists.flat());
}

/** Throws NotFound. */
export async function getRelease(transport: HttpTransport, wanted: ReleaseName): Promise<Release> {
  const release = (await listReleases(transport, wanted)).find(({ name }) => name === wanted.name);
  if (!release) throw statusErrors.notFound({ group: 'helm.sh', resource: 'releases' }, wanted.name);
  return release;
}
