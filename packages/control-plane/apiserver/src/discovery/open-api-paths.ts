import { type Bytes, isJsonObject, type JsonObject, messageOf, utf8 } from '@trireme/base';
import type { HttpRequest, HttpResponse, Logger, Time } from '@trireme/ports';
import {
  contentHash,
  type Describe,
  formatJson,
  hasProtobuf,
  openApiV2,
  openApiV2ProtobufContentType,
  openApiV3,
  openApiV3Index,
  type ServedResource,
  type TypeTable,
} from '@trireme/schema';
import type { RemoteGroupVersion } from '../aggregation/remote-group-version.ts';
import { remotePath } from '../aggregation/remote-group-version.ts';
import { aggregatorUser, userHeaders } from '../aggregation/user-headers.ts';
import type { ApiCatalogue } from '../catalogue/api-catalogue.ts';
import { derive } from '../catalogue/derive.ts';
import { createPause } from '../handlers/pause.ts';
import { respondJson } from '../request/respond.ts';
import { publishableTypes } from './open-api-faults.ts';
import type { GroupVersion, ResourceEntry } from './resource-lists.ts';
import type { ServerPaths } from './server-paths.ts';
import { joinOpenApiV2, type OpenApiPart } from './whole-open-api.ts';

export interface OpenApiPathsOptions {
  readonly time: Time;
  readonly logger: Logger;
  readonly catalogue: ApiCatalogue;
  readonly groupVersions: () => readonly GroupVersion[];
  /** The version of the server: 'v1.36.0'. */
  readonly version: string;
  /** Descriptions of types and fields, for `kubectl explain`. */
  readonly describe?: Describe | undefined;
}

const v3Prefix = '/openapi/v3/';

/** A group version with the hash that its document has. */
interface Part extends Pick<GroupVersion, 'group' | 'version'> {
  readonly resources: readonly ServedResource[];
  readonly hash: string;
}

/**
 * Serves /openapi/v2 and /openapi/v3. Documents are built on first use. After a change of the catalogue, only those
 * with changed content are built again.
 */
export function createOpenApiPaths(options: OpenApiPathsOptions): Pick<ServerPaths, 'serve'> {
  const { time, logger, catalogue, groupVersions, version, describe } = options;
  const types = publishableTypes(catalogue, logger);
  const documents = new Map<string, Document>();
  const remoteOf = ({ group, version: of }: Pick<GroupVersion, 'group' | 'version'>): RemoteGroupVersion | undefined =>
    catalogue.remotes.find((remote) => remote.group === group && remote.version === of);
  const parts = derive(catalogue, () => {
    const local = groupVersions().filter((each) => !remoteOf(each));
    const made = local.map((each) => partOf(options, each));
    const hashes = new Set(made.map(({ hash }) => hash));
    for (const [name, { hash }] of documents) if (name.startsWith('v3/') && !hashes.has(hash)) documents.delete(name);
    return made;
  });
  const remoteParts = derive(catalogue, () =>
    catalogue.remotes.flatMap(({ group, version: of, documents: sent }) =>
      sent?.openApiV3Hash ? [{ group, version: of, hash: sent.openApiV3Hash }] : [],
    ),
  );
  const index = derive(catalogue, () => [...parts(), ...remoteParts()]);
  const wholeHash = derive(catalogue, () => contentHash(JSON.stringify(index().map(({ hash }) => hash))));
  const document = (name: string, hash: string, build: () => Bytes | Promise<Bytes>): Document => {
    const known = documents.get(name);
    if (known?.hash === hash) return known;
    const made = { bytes: build(), hash };
    documents.set(name, made);
    return made;
  };
  const leftOut = (names: object) => (error: unknown) =>
    logger.log('error', 'left a group version out of the OpenAPI document', { ...names, error: messageOf(error) });
  const v2Parts = (): readonly OpenApiPart[] => [
    ...parts().map(({ group, version: of, resources }) => ({
      build: () => openApiV2({ table: types, resources, version, describe }),
      onFault: leftOut({ version: of, resources: resources.map(({ resource }) => `${resource}.${group}`).join() }),
    })),
    ...catalogue.remotes.map((remote) => ({
      build: () => remoteOpenApiV2(remote),
      onFault: leftOut({ apiService: `${remote.version}.${remote.group}` }),
    })),
  ];
  const v2 = (form: 'json' | 'protobuf'): Document =>
    document(`v2/${form}`, wholeHash(), () => joinOpenApiV2(v2Parts(), form, createPause(time)));
  const v3 = ({ group, version: of, resources, hash }: Part): Document =>
    document(`v3/${group}/${of}`, hash, () =>
      utf8(formatJson(openApiV3({ group, version: of }, { table: types, resources, version, describe }))),
    );
  return {
    async serve(path, _query, request) {
      if (path === '/openapi/v2') {
        return request.headers.accept?.includes('proto-openapi')
          ? await send(v2('protobuf'), openApiV2ProtobufContentType)
          : await send(v2('json'), 'application/json');
      }
      if (path === '/openapi/v3') return respondJson(openApiV3Index(index()));
      if (!path.startsWith(v3Prefix)) return undefined;
      const names = path.slice(v3Prefix.length).split('/');
      const [group = '', of = ''] = names[0] === 'api' ? ['', names[1]] : [names[1], names[2]];
      const remote = remoteOf({ group, version: of });
      if (remote) return await askForOpenApi(remote, request);
      const found = parts().find((part) => part.group === group && part.version === of);
      return found && (await send(v3(found), 'application/json'));
    },
  };
}

interface Document {
  readonly bytes: Bytes | Promise<Bytes>;
  readonly hash: string;
}

async function send({ bytes, hash }: Document, type: string): Promise<HttpResponse> {
  const headers = { 'content-type': type, etag: `"${hash}"`, vary: 'Accept', 'cache-control': 'no-cache, private' };
  return { status: 200, headers, body: await bytes, compressible: true };
}

/**
 * The built-in types change only with the server's version, so their names stand for their content. Custom types bring
 * a hash of theirs.
 */
function partOf({ catalogue, logger, version: serverVersion }: OpenApiPathsOptions, groupVersion: GroupVersion): Part {
  const { types } = catalogue;
  const { group, version } = groupVersion;
  const resources = groupVersion.resources.flatMap((entry) => servedOf(types, groupVersion, entry));
  const hashOf = ({ resource, typeId = '' }: ServedResource): string => {
    try {
      return types.definingTable?.(typeId)?.contentHash ?? '';
    } catch (error) {
      const fields = { definition: `${resource}.${group}`, error: messageOf(error) };
      logger.log('error', 'could not hash the schema of a custom resource', fields);
      return String(catalogue.version);
    }
  };
  const custom = resources.map(hashOf).join('');
  return { group, version, resources, hash: contentHash(serverVersion + JSON.stringify(resources) + custom) };
}

function servedOf(types: TypeTable, { group, version }: GroupVersion, entry: ResourceEntry): readonly ServedResource[] {
  const { main, resource, subresources } = entry;
  if (!main) return [];
  const typeId = types.typeIdOf(main.gvk);
  const served = {
    group,
    version,
    resource,
    kind: main.gvk,
    typeId,
    isCustom: typeId !== undefined && !hasProtobuf(types, typeId),
    namespaced: main.namespaced,
    verbs: [...main.verbs].sort(),
    subresources: subresources.map(({ subresource, gvk, verbs }) => ({
      name: subresource,
      kind: gvk,
      typeId: types.typeIdOf(gvk),
      verbs: [...verbs].sort(),
    })),
  };
  return [served];
}

/** The part of a server's OpenAPI version 2 document that describes the group version. */
function remoteOpenApiV2(remote: RemoteGroupVersion): JsonObject {
  const prefix = `${remotePath(remote)}/`;
  const document = remote.documents?.openApiV2 ?? {};
  const own = Object.entries(objectAt(document, 'paths')).filter(([path]) => path.startsWith(prefix));
  return { paths: Object.fromEntries(own), definitions: objectAt(document, 'definitions') };
}

function objectAt(document: JsonObject, key: string): JsonObject {
  const value = document[key];
  return isJsonObject(value) ? value : {};
}

/** Asks the server of a group version for its OpenAPI version 3 document. */
function askForOpenApi({ connect }: RemoteGroupVersion, { path, headers }: HttpRequest): Promise<HttpResponse> {
  const { accept = 'application/json' } = headers;
  return connect().request({ method: 'GET', path, headers: { accept, ...userHeaders(aggregatorUser) } });
}
