import { builtinKinds } from '@trireme/api';
import { type Bytes, CodedError, isJsonObject, type JsonObject } from '@trireme/base';
import { type ApiClient, createDiscovery } from '@trireme/client';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';
import { parseYamlDocuments } from '@trireme/schema/yaml';

/**
 * Server-side applies every object of a YAML or JSON text in order, including the items of a `kind: List`. An object without a
 * namespace goes to `default`.
 */
export async function applyManifest(client: ApiClient, manifest: string | Bytes): Promise<readonly ApiObject[]> {
  const applied: ApiObject[] = [];
  for (const { value } of parseYamlDocuments(manifest)) {
    for (const object of objectsOf(value)) applied.push(await applyObject(client, object));
  }
  return applied;
}

/** The objects of one YAML document: the items of a list (`List`, `ConfigMapList`), otherwise the value itself. */
function objectsOf(value: unknown): readonly unknown[] {
  if (value === null) return [];
  const isList = isJsonObject(value) && typeof value.kind === 'string' && value.kind.endsWith('List');
  return isList && Array.isArray(value.items) ? value.items.flatMap(objectsOf) : [value];
}

async function applyObject(client: ApiClient, value: unknown): Promise<ApiObject> {
  const { apiVersion, kind, metadata } = isJsonObject(value) ? value : {};
  const name = isJsonObject(metadata) ? metadata.name : undefined;
  if (typeof apiVersion !== 'string' || typeof kind !== 'string' || typeof name !== 'string')
    throw new CodedError('bad-manifest', 'apply a manifest: an object lacks apiVersion, kind or metadata.name.');
  const isWanted = ({ ref }: { readonly ref: ResourceRef<ApiObject> }): boolean =>
    ref.kind === kind && apiVersionOf(ref) === apiVersion;
  const ref = (builtinKinds.find(isWanted) ?? (await createDiscovery(client).read()).find(isWanted))?.ref;
  if (!ref) throw new CodedError('unknown-kind', `apply ${kind} ${name}: ${apiVersion} has no such kind.`);
  const given = isJsonObject(metadata) && typeof metadata.namespace === 'string' ? metadata.namespace : 'default';
  const target = { name, ...(ref.namespaced ? { namespace: given } : {}) };
  const patch = { type: 'apply', body: value as JsonObject } as const;
  return await client.resource(ref).patch(target, patch, { fieldManager: 'cluster-from-code', force: true });
}
