import type { JsonValue } from '@trireme/base';
import { equalJson, isJsonObject } from '@trireme/base';
import type { HttpTransport, Time } from '@trireme/ports';
import { builtinTypes, decodeObject } from '@trireme/schema';
import type { APIResourceList } from '@trireme/schema/types/meta/v1';
import type { EndpointFacts } from '../handlers/endpoint.ts';
import { readDocument } from '../webhook/read-document.ts';
import { type GroupVersionName, remotePath, type ServerDocuments } from './remote-group-version.ts';
import { aggregatorUser, userHeaders } from './user-headers.ts';

/** Reads the documents of a server. Reads large ones only if they differ from those in `before`. */
export async function readServerDocuments(
  time: Time,
  transport: HttpTransport,
  groupVersion: GroupVersionName,
  before: ServerDocuments | undefined,
): Promise<ServerDocuments> {
  const path = remotePath(groupVersion);
  const resources = readResources(await askServer(time, transport, path), groupVersion);
  const openApiV3Hash = hashOf(await askServer(time, transport, '/openapi/v3').catch(() => undefined), path);
  const isSame = before && before.openApiV3Hash === openApiV3Hash && equalJson(before.resources, resources);
  if (isSame) return before;
  const openApiV2 = await askServer(time, transport, '/openapi/v2').catch(() => undefined);
  return { resources, openApiV3Hash, openApiV2: isJsonObject(openApiV2) ? openApiV2 : undefined };
}

/** The index has the hash in the URL of each document. */
function hashOf(index: unknown, path: string): string | undefined {
  const paths = isJsonObject(index) && isJsonObject(index.paths) ? index.paths : {};
  const entry = paths[path.slice(1)];
  const url = isJsonObject(entry) ? String(entry.serverRelativeURL ?? '') : '';
  return new URLSearchParams(url.split('?')[1]).get('hash') ?? undefined;
}

/** Reads a JSON document of an aggregated server. Undefined if it has none. Rejects with other failures. */
function askServer(time: Time, transport: HttpTransport, path: string): Promise<JsonValue | undefined> {
  return readDocument(time, transport, path, userHeaders(aggregatorUser));
}

/** Reads the APIResourceList of a server. Throws if it is not one: a field of the wrong type would spoil the discovery of all groups. */
function readResources(list: JsonValue | undefined, { group, version }: GroupVersionName): readonly EndpointFacts[] {
  if (!isJsonObject(list) || !Array.isArray(list.resources)) throw new Error('the answer is not an APIResourceList');
  const { value } = decodeObject(builtinTypes, 'apimachinery.pkg.apis.meta.v1.APIResourceList', list);
  const listed = ((value as unknown as APIResourceList).resources ?? []).filter(({ name }) => name);
  return listed.map((each) => {
    const [resource = '', ...rest] = each.name.split('/');
    return {
      group,
      version,
      resource,
      subresource: rest.join('/'),
      gvk: { group: each.group || group, version: each.version || version, kind: each.kind ?? '' },
      namespaced: each.namespaced === true,
      verbs: each.verbs ?? [],
      singular: each.singularName,
      shortNames: each.shortNames,
      categories: each.categories,
    };
  });
}
