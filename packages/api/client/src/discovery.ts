import { CodedError, fromUtf8 } from '@trireme/base';
import { type CancelSignal, readBody } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { ApiClient } from './api-client.ts';
import { errorOfResponse, errorOfTransport } from './response-status.ts';

/** A resource that a server serves. Subresources are left out. */
export interface DiscoveredResource {
  readonly ref: ResourceRef<ApiObject>;
  /** 'list', 'watch', 'delete', ... */
  readonly verbs: readonly string[];
  /** 'po' for pods. */
  readonly shortNames?: readonly string[] | undefined;
}

/** Asks a server for the resources that it serves. They change when custom resources are added or removed. */
export interface Discovery {
  /**
   * All resources in all versions; in each group the preferred version comes first. Returns the same array while nothing has
   * changed. Throws a StatusError.
   */
  read(signal?: CancelSignal): Promise<readonly DiscoveredResource[]>;
}

const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
const maxDocumentBytes = 64 * 1024 * 1024;

interface Document {
  readonly etag: string | undefined;
  readonly resources: readonly DiscoveredResource[];
}

/** Reads aggregated discovery. While its documents are unchanged, the server answers 304. */
export function createDiscovery(client: Pick<ApiClient, 'raw'>): Discovery {
  const documents = new Map<string, Document>();
  let resources: readonly DiscoveredResource[] = [];

  const read = async (path: string, signal: CancelSignal | undefined): Promise<Document> => {
    const known = documents.get(path);
    const headers = { accept, ...(known?.etag && { 'if-none-match': known.etag }) };
    const request = { method: 'GET', path, headers, signal };
    const response = await client.raw(request).catch((error: unknown) => {
      throw errorOfTransport(request, error);
    });
    if (response.status === 304 && known) return known;
    const body = (await readBody(response.body, maxDocumentBytes)) ?? new Uint8Array(0);
    if (response.status !== 200) throw errorOfResponse(response.status, body, request);
    const document = JSON.parse(fromUtf8(body)) as DiscoveryDocument;
    if (document.kind !== 'APIGroupDiscoveryList') {
      throw errorOfTransport(
        request,
        new Error('the server has no aggregated discovery, which Kubernetes has since 1.27'),
      );
    }
    return { etag: response.headers.etag, resources: resourcesIn(document) };
  };

  return {
    async read(signal) {
      const paths = ['/api', '/apis'];
      const found = await Promise.all(paths.map((path) => read(path, signal)));
      if (found.every((document, at) => document === documents.get(paths[at] ?? ''))) return resources;
      found.forEach((document, at) => void documents.set(paths[at] ?? '', document));
      resources = found.flatMap((document) => document.resources);
      return resources;
    },
  };
}

/** The parts of an APIGroupDiscoveryList that clients read. */
export interface DiscoveryDocument {
  readonly kind?: string;
  readonly items?: readonly {
    readonly metadata?: { readonly name?: string };
    readonly versions?: readonly {
      readonly version: string;
      readonly resources?: readonly {
        readonly resource: string;
        readonly responseKind?: { readonly kind: string };
        readonly scope: string;
        readonly verbs: readonly string[];
        readonly shortNames?: readonly string[];
        readonly subresources?: readonly { readonly subresource: string }[];
      }[];
    }[];
  }[];
}

function resourcesIn({ items = [] }: DiscoveryDocument): readonly DiscoveredResource[] {
  return items.flatMap(({ metadata, versions = [] }) =>
    versions.flatMap(({ version, resources = [] }) =>
      resources.map(({ resource, responseKind, scope, verbs, shortNames }) => {
        const kind = responseKind?.kind ?? '';
        const ref = { group: metadata?.name ?? '', version, resource, kind, namespaced: scope === 'Namespaced' };
        return { ref, verbs, shortNames };
      }),
    ),
  );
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
