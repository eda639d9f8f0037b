import type { JsonObject, JsonValue } from '@trireme/base';
import type { CancelSignal, HttpRequest, HttpResponse, World } from '@trireme/ports';
import type { ApiObject, ObjectList, ResourceRef } from '@trireme/schema';
import type { Status } from '@trireme/schema/types/meta/v1';

/**
 * A typed client of a Kubernetes API, over any HttpTransport. Errors of the API are thrown as `StatusError` (from
 * api-machinery); a StatusError with reason 'ServiceUnavailable' and code 0 means that no response came.
 */
export interface ApiClient {
  resource<T extends ApiObject>(ref: ResourceRef<T>): ResourceClient<T>;
  /** Sends any request unchanged, for example for logs, exec or /healthz. Throws only the errors of the transport. */
  raw(request: HttpRequest): Promise<HttpResponse>;
}

export interface ResourceClient<T extends ApiObject> {
  get(target: Target, options?: ReadOptions): Promise<T>;
  /** One page; `listAll` follows `continue`. */
  list(options?: ListOptions): Promise<ObjectList<T>>;
  listAll(options?: ListOptions): Promise<ObjectList<T>>;
  /** Ends when the server ends the watch. Throws a StatusError for an ERROR event; after 410 Gone, list again. */
  watch(options: WatchOptions): AsyncIterable<WatchEvent<T>>;
  create(object: T | Unnamed<T>, options?: WriteOptions): Promise<T>;
  /** POSTs to a subresource: pods/binding, serviceaccounts/token, pods/eviction. */
  createSubresource<Body extends object, Answer>(target: Target, subresource: string, body: Body): Promise<Answer>;
  /** Guarded by metadata.resourceVersion where it is set. `subresource: 'status'` writes the status. */
  update(object: T, options?: WriteOptions): Promise<T>;
  patch(target: Target, patch: Patch, options?: WriteOptions): Promise<T>;
  /** Returns the deleted object, or the object marked for deletion, or the server's Status. */
  delete(target: Target, options?: DeleteCallOptions): Promise<T | Status>;
  deleteCollection(options: ListOptions & DeleteCallOptions): Promise<void>;
}

/** A new object whose name the server generates. */
export type Unnamed<T extends ApiObject> = Omit<T, 'metadata'> & {
  readonly metadata: Omit<ApiObject['metadata'], 'name'> & { readonly name?: undefined; readonly generateName: string };
};

/** The body of a merge patch for objects of the type `T`: `{ spec: { replicas: 2 } } satisfies MergePatch<Deployment>`. */
export type MergePatch<T> = T extends readonly unknown[]
  ? T
  : T extends object
    ? { readonly [Name in keyof T]?: MergePatch<T[Name]> | null }
    : T;

/** Namespace is absent for cluster-scoped resources. */
export interface Target {
  readonly name: string;
  readonly namespace?: string | undefined;
}

export interface ReadOptions {
  readonly resourceVersion?: string | undefined;
  readonly signal?: CancelSignal | undefined;
}

export interface ListOptions extends ReadOptions {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly limit?: number | undefined;
  readonly continue?: string | undefined;
  readonly resourceVersionMatch?: 'Exact' | 'NotOlderThan' | undefined;
}

export interface WatchOptions extends ListOptions {
  readonly allowBookmarks?: boolean | undefined;
  readonly timeoutSeconds?: number | undefined;
}

export type WatchEvent<T extends ApiObject> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: T }
  /** Only metadata.resourceVersion is meaningful. */
  | { readonly type: 'BOOKMARK'; readonly object: T };

export interface WriteOptions {
  /** For `create`, if the object names no namespace. */
  readonly namespace?: string | undefined;
  readonly subresource?: string | undefined;
  readonly fieldManager?: string | undefined;
  readonly dryRun?: boolean | undefined;
  /** Server-side apply only. */
  readonly force?: boolean | undefined;
  readonly signal?: CancelSignal | undefined;
}

export type Patch =
  | { readonly type: 'merge' | 'strategic' | 'apply'; readonly body: JsonObject }
  | { readonly type: 'json'; readonly body: readonly JsonPatchOperation[] };

export interface JsonPatchOperation {
  readonly op: 'add' | 'remove' | 'replace' | 'move' | 'copy' | 'test';
  readonly path: string;
  readonly from?: string;
  readonly value?: JsonValue;
}

export interface DeleteCallOptions {
  /** Preconditions. */
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
  readonly gracePeriodSeconds?: number | undefined;
  readonly propagationPolicy?: 'Orphan' | 'Background' | 'Foreground' | undefined;
  readonly signal?: CancelSignal | undefined;
}

/** The dependencies of a part that works through the API. */
export interface ClientDeps extends World {
  readonly client: ApiClient;
}
