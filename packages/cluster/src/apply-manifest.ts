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
  for (const object of readManifest(manifest))
    applied.push(await applyObject(client, object, { fieldManager: 'cluster-from-code' }));
  return applied;
}

/** The objects of a YAML or JSON text. Only their kinds and names are checked. */
export function readManifest(manifest: string | Bytes): readonly ApiObject[] {
  const objects = [...parseYamlDocuments(manifest)].flatMap(({ value }) => objectsOf(value));
  if (objects.every(isNamed)) return objects;
  throw new CodedError('bad-manifest', 'apply a manifest: an object lacks apiVersion, kind or metadata.name.');
}

function isNamed(value: unknown): value is ApiObject {
  const { apiVersion, kind, metadata } = isJsonObject(value) ? value : {};
  return [apiVersion, kind, isJsonObject(metadata) && metadata.name].every((each) => typeof each === 'string');
}

/** The objects of one YAML document: the items of a list (`List`, `ConfigMapList`), otherwise the value itself. */
function objectsOf(value: unknown): readonly unknown[] {
  if (value === null) return [];
  const isList = isJsonObject(value) && typeof value.kind === 'string' && value.kind.endsWith('List');
  return isList && Array.isArray(value.items) ? value.items.flatMap(objectsOf) : [value];
}

/** `namespace`: for an object without one. */
export async function applyObject(
  client: ApiClient,
  object: ApiObject,
  { fieldManager, namespace = 'default' }: { readonly fieldManager: string; readonly namespace?: string | undefined },
): Promise<ApiObject> {
  const { apiVersion, kind, metadata } = object;
  const { name } = metadata;
  const isWanted = ({ ref }: { readonly ref: ResourceRef<ApiObject> }): boolean =>
    ref.kind === kind && apiVersionOf(ref) === apiVersion;
  const ref = (builtinKinds.find(isWanted) ?? (await createDiscovery(client).read()).find(isWanted))?.ref;
  if (!ref) throw new CodedError('unknown-kind', `apply ${kind} ${name}: ${apiVersion} has no such kind.`);
  const target = { name, ...(ref.namespaced ? { namespace: metadata.namespace || namespace } : {}) };
  const patch = { type: 'apply', body: object as unknown as JsonObject } as const;
  return await client.resource(ref).patch(target, patch, { fieldManager, force: true });
}
