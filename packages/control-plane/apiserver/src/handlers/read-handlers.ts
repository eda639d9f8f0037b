import { parseResourceVersion, StatusError, statusErrors, validateListOptions } from '@trireme/api-machinery';
import type { Bytes } from '@trireme/base';
import type { HttpResponse } from '@trireme/ports';
import { wantedUpgrade } from '@trireme/streaming';
import { storageRef } from '../registry/stored-form.ts';
import type { RequestContext } from '../request/context.ts';
import { isTrue, wholeNumber } from '../request/query-values.ts';
import { headersFor } from '../request/respond.ts';
import { objectKey } from '../store/keys.ts';
import { createPause } from './pause.ts';
import type { Renderer } from './render.ts';
import { refuseInvalid, requestedPage } from './requested-page.ts';
import { candidatesOf, selectionOf } from './selection.ts';
import { type KindDeps, namespaceOf, rendererOf, respondStored, type Served } from './served.ts';
import { createWatchStream, type WatchStreamOptions } from './watch-stream.ts';
import { watchOverWebSocket } from './watch-web-socket.ts';

export async function handleGet({ core, kind }: Served, context: RequestContext): Promise<HttpResponse> {
  const { namespace, name } = context.info;
  const at = context.query.get('resourceVersion') ?? '';
  const place = namespaceOf(kind, namespace);
  let stored = undefined as Awaited<ReturnType<typeof core.store.read>>;
  if (at !== '') {
    // The cache has a version that is recent enough.
    const revision = parseResourceVersion(at);
    await core.feed.whenAt(revision);
    stored = core.feed.cache(storageRef(kind)).get(objectKey(storageRef(kind), place, name));
  } else stored = await core.store.read(storageRef(kind), place, name);
  if (!stored) throw statusErrors.notFound(kind.ref, name);
  return respondStored(core, kind, context, 200, stored);
}

export async function handleList(served: Served, context: RequestContext): Promise<HttpResponse> {
  const page = await requestedPage(served, context);
  const renderer = rendererOf(served.core, served.kind, context);
  await renderer.load(page.items);
  return {
    status: 200,
    headers: headersFor({ output: context.output, warnings: context.warnings }),
    body: renderer.list(page.items, page.meta),
    compressible: true,
  };
}

const defaultTimeoutSeconds = 1800;
const watchBufferBytes = 8 * 1024 * 1024;

export async function handleWatch({ core, kind }: Served, context: RequestContext): Promise<HttpResponse> {
  const { query, info, request } = context;
  const resourceVersion = query.get('resourceVersion') ?? '';
  const sendsInitial = query.has('sendInitialEvents') ? isTrue(query.get('sendInitialEvents')) : undefined;
  refuseInvalid(
    validateListOptions({
      watch: true,
      resourceVersion,
      resourceVersionMatch: query.get('resourceVersionMatch') ?? '',
      ...(sendsInitial !== undefined && { sendInitialEvents: sendsInitial }),
    }),
  );
  const bookmarks = isTrue(query.get('allowWatchBookmarks'));
  if (sendsInitial && !bookmarks) throw bookmarksNeeded();
  const selection = selectionOf(kind, info.namespace, query, info.name);
  const revision = parseResourceVersion(resourceVersion);
  if (resourceVersion === '') await core.feed.whenCurrent();
  else await core.feed.whenAt(revision);
  if (!sendsInitial) await core.feed.recall(storageRef(kind), revision);
  const cache = core.feed.cache(storageRef(kind));
  // No `await` from here to the subscription: the snapshot and the events after it must fit together.
  const startsWithState = sendsInitial ?? revision === 0;
  const now = core.feed.revision;
  const initial = startsWithState ? candidatesOf(cache, selection) : [];
  const renderer = rendererOf(core, kind, context);
  const body = eventsOrExpired(renderer, {
    cache,
    selection,
    renderer,
    needsLoading: kind.storedAs?.convert !== undefined,
    time: core.time,
    broadcast: core.broadcast,
    fromRevision: startsWithState || resourceVersion === '' ? now : revision,
    initial,
    initialEventsEnd: sendsInitial ? now : undefined,
    onInitialized: context.onInitialized,
    bookmarks,
    timeoutMs: timeoutOf(query.get('timeoutSeconds'), core) * 1000,
    onEvent: core.metrics.watchEvents(kind.ref),
    currentRevision: () => core.feed.revision,
    bufferBytes: watchBufferBytes,
    pause: createPause(core.time),
    signal: request.signal,
  });
  if (wantedUpgrade(request.headers) === 'websocket') return watchOverWebSocket(request, body, context.output.form);
  return {
    status: 200,
    headers: {
      ...headersFor({ output: context.output, warnings: context.warnings }),
      'content-type': renderer.watchContentType,
    },
    body,
  };
}

/**
 * Reports an expired version as an event of the watch, not as an HTTP error. Clients list again in both cases, but wait
 * longer after an HTTP error.
 */
function eventsOrExpired(renderer: Renderer, options: WatchStreamOptions): AsyncIterable<Bytes> {
  try {
    return createWatchStream(options);
  } catch (error) {
    if (!(error instanceof StatusError) || error.status.code !== 410) throw error;
    return onlyFrame(renderer.error(error.status));
  }
}

async function* onlyFrame(frame: Bytes): AsyncGenerator<Bytes> {
  yield frame;
}

function bookmarksNeeded(): Error {
  const detail = 'sendInitialEvents requires allowWatchBookmarks to be set';
  return statusErrors.invalid({ group: 'meta.k8s.io', kind: 'ListOptions' }, '', [
    { type: 'FieldValueForbidden', field: 'allowWatchBookmarks', detail },
  ]);
}

/** The client's timeout. The default is random between 30 and 60 minutes, so that many watches do not end at once. */
function timeoutOf(text: string | null, { random }: KindDeps): number {
  const wanted = text ? wholeNumber(text) : 0;
  if (wanted > 0) return wanted;
  return defaultTimeoutSeconds * (1 + random.float());
}
