import { type Bytes, CodedError, type JsonObject } from '@trireme/base';
import { type ApiClient, createDiscovery } from '@trireme/client';
import { builtinKinds } from '@trireme/kinds';
import { readManifest } from '@trireme/manifests';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';

/**
 * Server-side applies every object of a YAML or JSON text in order, including the items of a `kind: List`. An object without a
 * namespace goes to `default`.
 */
export async function applyManifest(client: ApiClient, manifest: string | Bytes): Promise<readonly ApiObject[]> {
  const applied: ApiObject[] = [];
  for (const object of readManifest(manifest))
    applied.push(await applyObject(client, object, { fieldManager: 'cluster-from-code' }));
  return applied;
}

/** `namespace`: for an object without one. */
export async function applyObject(
  client: ApiClient,
  object: ApiObject,
  { fieldManager, namespace }: { readonly fieldManager: string; readonly namespace?: string | undefined },
): Promise<ApiObject> {
  const { ref, target } = await placeOf(client, object, namespace);
  const patch = { type: 'apply', body: object as unknown as JsonObject } as const;
  return await client.resource(ref).patch(target, patch, { fieldManager, force: true });
}

/** The resource of an object and its place there. Throws 'unknown-kind' if the server has no such kind. */
export async function placeOf(client: ApiClient, object: ApiObject, namespace = 'default') {
  const { apiVersion, kind, metadata } = object;
  const { name } = metadata;
  const isWanted = ({ ref }: { readonly ref: ResourceRef<ApiObject> }): boolean =>
    ref.kind === kind && apiVersionOf(ref) === apiVersion;
  const ref = (builtinKinds.find(isWanted) ?? (await createDiscovery(client).read()).find(isWanted))?.ref;
  if (!ref) throw new CodedError('unknown-kind', `apply ${kind} ${name}: ${apiVersion} has no such kind.`);
  const target = { name, ...(ref.namespaced ? { namespace: metadata.namespace || namespace } : {}) };
  return { ref, target };
}
