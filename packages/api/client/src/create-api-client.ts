import { isStatus, StatusError } from '@trireme/api-machinery';
import { type Bytes, concatBytes, fromUtf8, isJsonObject, toHeaderValue } from '@trireme/base';
import type { Body, HttpTransport } from '@trireme/ports';
import { type ApiObject, apiVersionOf, type ObjectList, parseExactJson, type ResourceRef } from '@trireme/schema';
import type { Status } from '@trireme/schema/types/meta/v1';
import type { ApiClient, ListOptions, Patch, ResourceClient, WatchEvent, WatchOptions } from './api-client.ts';
import type { ObjectDecoder } from './lean-objects.ts';
import { objectPath } from './object-path.ts';
import { type ApiClientOptions, createRequestSender, type RequestSender } from './request-sender.ts';
import { deleteBody, listQuery, resourcePath, watchQuery, withQuery, writeQuery } from './resource-path.ts';
import { errorOfTransport } from './response-status.ts';

const newline = 10;

const patchTypes: Readonly<Record<Patch['type'], string>> = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  // JSON is YAML, and every server since 1.16 knows this media type.
  apply: 'application/apply-patch+yaml',
};

/** Creates a client that speaks JSON with the API behind `transport`. */
export function createApiClient(transport: HttpTransport, options: ApiClientOptions): ApiClient {
  return clientOf(transport, options, { item: (object) => object, event: parseExactJson });
}

/** A client that shares the connections of `client`, and decodes lists and watches in another way. */
export function decodingWith(client: ApiClient, decoder: ObjectDecoder, options: ApiClientOptions): ApiClient {
  return clientOf({ request: client.raw }, options, decoder);
}

function clientOf(transport: HttpTransport, options: ApiClientOptions, decoder: ObjectDecoder): ApiClient {
  const sender = createRequestSender(transport, options);
  return {
    resource: (ref) => createResourceClient(sender, decoder, ref),
    raw: (request) => transport.request(request),
  };
}

function createResourceClient<T extends ApiObject>(
  sender: RequestSender,
  decoder: ObjectDecoder,
  ref: ResourceRef<T>,
): ResourceClient<T> {
  const list = async (options: ListOptions = {}): Promise<ObjectList<T>> => {
    const path = withQuery(resourcePath(ref, options.namespace), listQuery(options));
    return withTypes(await sender.json<ObjectList<T>>({ method: 'GET', path, signal: options.signal }), decoder, ref);
  };
  const calls: ResourceClient<T> = {
    get: (target, options = {}) =>
      sender.json({
        method: 'GET',
        path: withQuery(objectPath(ref, target), { resourceVersion: options.resourceVersion }),
        signal: options.signal,
      }),
    list,
    listAll: (options = {}) => listAllPages(list, options),
    watch: (options) => watchStream<T>(sender, decoder, ref, options),
    create: (object, options = {}) => {
      const namespace = object.metadata.namespace ?? options.namespace;
      if (ref.namespaced && !namespace) throw new TypeError(`create ${ref.resource}: name a namespace for it.`);
      const path = withQuery(resourcePath(ref, namespace), writeQuery(options));
      return sender.json({ method: 'POST', path, body: object, signal: options.signal });
    },
    createSubresource: (target, subresource, body) =>
      sender.json({ method: 'POST', path: objectPath(ref, target, subresource), body }),
    update: (object, options = {}) => {
      const path = withQuery(objectPath(ref, object.metadata, options.subresource), writeQuery(options));
      return sender.json({ method: 'PUT', path, body: object, signal: options.signal });
    },
    patch: (target, patch, options = {}) => {
      const path = withQuery(objectPath(ref, target, options.subresource), writeQuery(options));
      const contentType = patchTypes[patch.type];
      return sender.json({ method: 'PATCH', path, body: patch.body, contentType, signal: options.signal });
    },
    delete: (target, options = {}) =>
      sender.json<T | Status>({
        method: 'DELETE',
        path: objectPath(ref, target),
        body: deleteBody(options),
        signal: options.signal,
      }),
    async deleteCollection(options) {
      const path = withQuery(resourcePath(ref, options.namespace), listQuery(options));
      await sender.json({ method: 'DELETE', path, body: deleteBody(options), signal: options.signal });
    },
  };
  return {
    ...calls,
    get: rejecting(calls.get),
    create: rejecting(calls.create),
    createSubresource: rejecting(calls.createSubresource) as typeof calls.createSubresource,
    update: rejecting(calls.update),
    patch: rejecting(calls.patch),
    delete: rejecting(calls.delete),
  };
}

/** Turns an exception, such as for a missing namespace, into a rejection, so that `.catch` sees it. */
function rejecting<Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>) {
  return (...args: Args): Promise<Result> => {
    try {
      return call(...args);
    } catch (error) {
      return Promise.reject(error);
    }
  };
}

/** Adds apiVersion and kind, which the items of a list do not carry on the wire. */
function withTypes<T extends ApiObject>(
  page: ObjectList<T>,
  decoder: ObjectDecoder,
  ref: ResourceRef<T>,
): ObjectList<T> {
  const apiVersion = apiVersionOf(ref);
  const items = (page.items ?? []).map((item) =>
    decoder.item(item.kind ? item : { ...item, apiVersion, kind: ref.kind }),
  );
  return { ...page, items };
}

/** Follows `continue`. If the snapshot of the pages expires, all objects are requested again in one page. */
async function listAllPages<T extends ApiObject>(
  list: (options: ListOptions) => Promise<ObjectList<T>>,
  options: ListOptions,
): Promise<ObjectList<T>> {
  const limit = options.limit ?? 500;
  let page = await list({ ...options, limit });
  const items = [...page.items];
  while (page.metadata.continue) {
    try {
      page = await list({ ...options, limit, resourceVersion: undefined, continue: page.metadata.continue });
    } catch (error) {
      if (!isStatus(error, 'Expired') && !isStatus(error, 'Gone')) throw error;
      return list({ ...options, limit: undefined, continue: undefined });
    }
    items.push(...page.items);
  }
  return { ...page, items };
}

async function* watchStream<T extends ApiObject>(
  sender: RequestSender,
  decoder: ObjectDecoder,
  ref: ResourceRef<T>,
  options: WatchOptions,
): AsyncGenerator<WatchEvent<T>> {
  const path = withQuery(resourcePath(ref, options.namespace), watchQuery(options));
  const call = { method: 'GET', path, signal: options.signal };
  const response = await sender.open(call);
  const lines = readLines(response.body)[Symbol.asyncIterator]();
  // The connection may take long to notice a cancellation, so the pending read is left behind. A race with one promise for the whole
  // watch would keep every line in memory until the watch ends.
  let endRead: ((result: IteratorResult<string>) => void) | undefined;
  const cancel = (): void => endRead?.({ done: true, value: undefined });
  options.signal?.addEventListener('abort', cancel);
  try {
    while (!options.signal?.aborted) {
      const next = await new Promise<IteratorResult<string>>((resolve, reject) => {
        endRead = resolve;
        lines.next().then(resolve, (error: unknown) => reject(errorOfTransport({ ...call, headers: {} }, error)));
      });
      if (next.done) return;
      yield parseEvent<T>(decoder, next.value, path);
    }
  } finally {
    options.signal?.removeEventListener('abort', cancel);
    void lines.return?.(undefined).catch(() => undefined);
  }
}

function parseEvent<T extends ApiObject>(decoder: ObjectDecoder, line: string, path: string): WatchEvent<T> {
  let event: unknown;
  try {
    event = decoder.event(line);
  } catch (error) {
    // The connection broke inside an event. The watcher resumes after the last complete event.
    throw errorOfTransport({ method: 'GET', path, headers: {} }, error);
  }
  if (!isJsonObject(event) || !isJsonObject(event.object)) {
    throw errorOfTransport({ method: 'GET', path, headers: {} }, new Error('the event has an unknown form'));
  }
  if (event.type === 'ERROR') throw new StatusError(event.object as unknown as Status);
  return event as unknown as WatchEvent<T>;
}

/** A client that shares the connections of `client` and acts as another user, which `client` must be allowed to impersonate. */
export function actingAs(client: ApiClient, userName: string, options: ApiClientOptions): ApiClient {
  const transport: HttpTransport = {
    request: (request) =>
      client.raw({ ...request, headers: { ...request.headers, 'impersonate-user': toHeaderValue(userName) } }),
  };
  return createApiClient(transport, options);
}

/**
 * The decoded lines of a body, without blank ones. A chunk can end inside a character, so bytes are collected until the line is
 * complete. If the body breaks off with an error, the incomplete last line is dropped.
 */
async function* readLines(body: Body): AsyncGenerator<string> {
  let pending: Bytes[] = [];
  const chunks = body instanceof Uint8Array ? [body] : body;
  for await (const chunk of chunks) {
    let start = 0;
    for (let end = chunk.indexOf(newline); end >= 0; end = chunk.indexOf(newline, start)) {
      pending.push(chunk.subarray(start, end));
      const line = takeLine(pending);
      pending = [];
      start = end + 1;
      if (line !== '') yield line;
    }
    if (start < chunk.length) pending.push(chunk.subarray(start));
  }
  const last = takeLine(pending);
  if (last !== '') yield last;
}

function takeLine(parts: readonly Bytes[]): string {
  const whole = parts.length === 1 ? (parts[0] as Bytes) : concatBytes(parts);
  return fromUtf8(whole).trim();
}
