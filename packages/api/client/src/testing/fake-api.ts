import {
  failedDeletePrecondition,
  joinObjectKey,
  parseFieldSelector,
  parseLabelSelector,
  StatusError,
  statusErrors,
} from '@trireme/api-machinery';
import { cloneJson, equalJson, utf8 } from '@trireme/base';
import type { Clock, HttpRequest, HttpResponse, Random } from '@trireme/ports';
import {
  type ApiObject,
  apiVersionOf,
  builtinResources,
  contentHash,
  type ObjectList,
  type ResourceRef,
  type ServedResource,
} from '@trireme/schema';
import { namespaces } from '@trireme/schema/resources';
import type {
  ApiClient,
  DeleteCallOptions,
  ListOptions,
  ResourceClient,
  Target,
  WatchEvent,
  WatchOptions,
  WriteOptions,
} from '../api-client.ts';
import { isRemovable, prepareCreate, prepareDelete, prepareUpdate } from './fake-lifecycle.ts';
import { applyFakePatch } from './fake-patch.ts';
import { createFakeStore, type FakeStore } from './fake-store.ts';

/** A request as an interceptor sees it, before it takes effect. */
export interface FakeRequest {
  readonly verb: 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete';
  readonly ref: ResourceRef<ApiObject>;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  readonly subresource: string | undefined;
}

/**
 * An API in memory, for tests of programs that use a client. It has versions, watches, generated names, preconditions,
 * finalizers, graceful deletion of pods and terminating namespaces, but no validation and no defaults.
 */
export interface FakeApi extends ApiClient {
  readonly store: FakeStore;
  /** Every write so far, newest last: 'create pods default/web-1'. */
  readonly writes: readonly string[];
  /** The resources that discovery lists. Default: all of Kubernetes. A test may replace them at any time. */
  served: readonly ServedResource[];
  /** Called before each request. An error that it throws becomes the answer. */
  intercept: ((request: FakeRequest) => void | Promise<void>) | undefined;
}

interface World {
  readonly store: FakeStore;
  readonly clock: Clock;
  readonly random: Random;
  enter(
    verb: FakeRequest['verb'],
    ref: ResourceRef<ApiObject>,
    target: { readonly name?: string | undefined; readonly namespace?: string | undefined },
    subresource?: string,
  ): Promise<void>;
}

export function createFakeApi(deps: { readonly time: Clock; readonly random: Random }): FakeApi {
  const writes: string[] = [];
  const store = createFakeStore();
  const world: World = {
    store,
    clock: deps.time,
    random: deps.random,
    async enter(verb, ref, target, subresource) {
      const { name, namespace } = target;
      // Promises settle later, as over a network.
      await Promise.resolve();
      await api.intercept?.({ verb, ref, namespace, name, subresource });
      if (verb === 'get' || verb === 'list' || verb === 'watch') return;
      const resource = subresource ? `${ref.resource}/${subresource}` : ref.resource;
      writes.push(`${verb} ${resource} ${namespace ? `${namespace}/` : ''}${name ?? ''}`);
    },
  };
  const api: FakeApi = {
    store,
    writes,
    served: builtinResources(),
    intercept: undefined,
    resource: <T extends ApiObject>(ref: ResourceRef<T>) => createFakeResource(world, ref),
    raw: (request) => Promise.resolve(answerDiscovery(api.served, request)),
  };
  return api;
}

function createFakeResource<T extends ApiObject>(world: World, ref: ResourceRef<T>): ResourceClient<T> {
  const { store, clock, random } = world;
  // The table of a resource holds only its objects.
  const typed = (object: ApiObject): T => object as T;
  const mustGet = ({ name, namespace }: Target): T => {
    const found = store.get(ref, joinObjectKey(ref.namespaced ? namespace : '', name));
    if (!found) throw statusErrors.notFound(ref, name);
    return typed(found);
  };
  const list = async (options: ListOptions = {}): Promise<ObjectList<T>> => {
    await world.enter('list', ref, { namespace: options.namespace });
    const items = store.list(ref).filter((object) => isSelected(object, options));
    const metadata = { resourceVersion: String(store.resourceVersion) };
    return { apiVersion: apiVersionOf(ref), kind: `${ref.kind}List`, metadata, items: items.map(typed) };
  };
  const write = (next: ApiObject, old: ApiObject, subresource: string | undefined): T => {
    const expected = next.metadata.resourceVersion;
    if (expected && expected !== old.metadata.resourceVersion) throw statusErrors.staleObject(ref, old.metadata.name);
    const prepared = cloneJson(prepareUpdate(next, old, subresource));
    const { deletionTimestamp, deletionGracePeriodSeconds: graceSeconds } = prepared.metadata;
    if (deletionTimestamp && !graceSeconds && isRemovable(prepared)) return typed(store.remove(ref, prepared));
    return equalJson(prepared, old) ? typed(old) : typed(store.put(ref, prepared));
  };
  const remove = (target: Target, options: DeleteCallOptions): T => {
    const old = mustGet(target);
    const refused = failedDeletePrecondition(options, old.metadata);
    if (refused) throw statusErrors.conflict(ref, target.name, refused);
    const marked = prepareDelete(old, options, clock.now());
    if (!marked) return typed(store.remove(ref, old));
    return equalJson(marked, old) ? old : typed(store.put(ref, marked));
  };
  return {
    get: (target) => world.enter('get', ref, target).then(() => mustGet(target)),
    list,
    listAll: list,
    watch: (options) => fakeWatch(world, ref, options, typed),
    async create(given, options: WriteOptions = {}) {
      const object = given as T;
      const namespace = ref.namespaced ? (object.metadata.namespace ?? options.namespace) : undefined;
      await world.enter('create', ref, { name: object.metadata.name || object.metadata.generateName, namespace });
      refuseTerminating(store, ref, object.metadata.name, namespace);
      const made = cloneJson(prepareCreate(object, namespace, clock.now(), random));
      const { name } = made.metadata;
      if (store.get(ref, joinObjectKey(namespace, name))) throw statusErrors.alreadyExists(ref, name);
      return typed(store.put(ref, made));
    },
    async createSubresource<Body extends object, Answer>(target: Target, subresource: string, body: Body) {
      await world.enter('create', ref, target, subresource);
      if (subresource !== 'binding') throw new TypeError(`the fake API has no ${ref.resource}/${subresource}`);
      const pod = mustGet(target) as T & { readonly spec?: object };
      const nodeName = (body as { readonly target?: Target }).target?.name;
      store.put(ref, { ...pod, spec: { ...pod.spec, nodeName } } as T);
      return { apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Success', code: 201 } as Answer;
    },
    async update(object, options = {}) {
      await world.enter('update', ref, object.metadata, options.subresource);
      const old = mustGet(object.metadata);
      const { uid } = object.metadata;
      if (uid && uid !== old.metadata.uid) throw statusErrors.staleObject(ref, object.metadata.name);
      return write(object, old, options.subresource);
    },
    async patch(target, patch, options = {}) {
      await world.enter('patch', ref, target, options.subresource);
      const old = mustGet(target);
      const next = applyFakePatch(old, patch);
      if (next.metadata.uid !== old.metadata.uid) throw statusErrors.staleObject(ref, target.name);
      return write(next, old, options.subresource);
    },
    async delete(target, options = {}) {
      await world.enter('delete', ref, target);
      return remove(target, options);
    },
    async deleteCollection(options) {
      await world.enter('delete', ref, { namespace: options.namespace });
      const { uid: _, resourceVersion: __, ...rest } = options;
      for (const object of store.list(ref)) if (isSelected(object, options)) remove(object.metadata, rest);
    },
  };
}

/** As the admission plugin NamespaceLifecycle. A namespace that was never created accepts everything here. */
function refuseTerminating(
  store: FakeStore,
  ref: ResourceRef<ApiObject>,
  name: string,
  namespace: string | undefined,
): void {
  if (!namespace || !store.get(namespaces, namespace)?.metadata.deletionTimestamp) return;
  const why = `unable to create new content in namespace ${namespace} because it is being terminated`;
  const { status } = statusErrors.forbidden(ref, name, why);
  throw new StatusError({ ...status, details: { ...status.details, causes: [{ reason: 'NamespaceTerminating' }] } });
}

/** Reports objects that leave the selection as DELETED, as a server does. */
async function* fakeWatch<T extends ApiObject>(
  world: World,
  ref: ResourceRef<T>,
  options: WatchOptions,
  typed: (object: ApiObject) => T,
): AsyncGenerator<WatchEvent<T>> {
  await world.enter('watch', ref, { namespace: options.namespace });
  const from = Number(options.resourceVersion ?? world.store.resourceVersion);
  const queue = world.store.watch(ref, from, options.signal);
  if (!queue) throw new StatusError(expiredStatus(from));
  const shown = new Set<string>();
  for await (const { type, object } of queue) {
    const uid = object.metadata.uid ?? '';
    if (type === 'BOOKMARK') yield { type, object: typed(object) };
    else if (type !== 'DELETED' && isSelected(object, options)) {
      shown.add(uid);
      yield { type, object: typed(object) };
    } else if (
      type === 'DELETED' ? isSelected(object, options) || shown.has(uid) : shown.has(uid) || type === 'MODIFIED'
    ) {
      // This also reports the deletion of objects that were never shown. Readers ignore it.
      shown.delete(uid);
      yield { type: 'DELETED', object: typed(object) };
    }
  }
}

function expiredStatus(from: number) {
  const message = `too old resource version: ${from}`;
  return {
    apiVersion: 'v1',
    kind: 'Status',
    metadata: {},
    status: 'Failure',
    reason: 'Expired',
    code: 410,
    message,
  } as const;
}

/** Aggregated discovery at /api and /apis, with an ETag. Throws for any other request. */
function answerDiscovery(served: readonly ServedResource[], { path, headers }: HttpRequest): HttpResponse {
  if (path !== '/api' && path !== '/apis') throw new TypeError(`the fake API does not answer GET ${path}`);
  const listed = served.filter(({ group }) => (group === '') === (path === '/api'));
  const groups = [...new Set(listed.map(({ group }) => group))];
  const items = groups.map((name) => ({ metadata: { name }, versions: versionsOf(listed, name) }));
  const body = JSON.stringify({ kind: 'APIGroupDiscoveryList', apiVersion: 'apidiscovery.k8s.io/v2', items });
  const etag = contentHash(body);
  if (headers['if-none-match'] === etag) return { status: 304, headers: { etag }, body: new Uint8Array(0) };
  return { status: 200, headers: { etag }, body: utf8(body) };
}

function versionsOf(served: readonly ServedResource[], group: string): readonly object[] {
  const inGroup = served.filter((resource) => resource.group === group);
  return [...new Set(inGroup.map(({ version }) => version))].map((version) => ({
    version,
    resources: inGroup
      .filter((resource) => resource.version === version)
      .map(({ resource, kind, namespaced, verbs }) => ({
        resource,
        responseKind: kind,
        scope: namespaced ? 'Namespaced' : 'Cluster',
        verbs,
      })),
  }));
}

/** True if a list or watch with these options includes the object. Every field can be selected. */
function isSelected(object: ApiObject, options: ListOptions): boolean {
  if (options.namespace && object.metadata.namespace !== options.namespace) return false;
  if (options.labelSelector && !parseLabelSelector(options.labelSelector).matches(object.metadata.labels)) return false;
  if (!options.fieldSelector) return true;
  return parseFieldSelector(options.fieldSelector).matches((field) => String(valueAt(object, field) ?? ''));
}

function valueAt(object: unknown, path: string): unknown {
  let value = object;
  for (const key of path.split('.')) value = (value as Record<string, unknown> | undefined)?.[key];
  return value;
}
