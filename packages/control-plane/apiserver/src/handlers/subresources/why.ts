import { statusErrors } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import { pathAt } from '@trireme/history-client/wire';
import { type HttpHandler, type HttpTransport, readBody, type Time } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { createDirectTransport } from '../../direct-transport.ts';
import type { ExplainObject } from '../../explain-object.ts';
import type { RequestContext } from '../../request/context.ts';
import type { RequestInfo } from '../../request/request-info.ts';
import { respondObject } from '../../request/respond.ts';
import type { ServerCore } from '../../server-core.ts';
import type { Endpoint } from '../endpoint.ts';
import { createPause } from '../pause.ts';

/** These requests hold memory but no seat, so flow control does not limit their number. */
const maxRunningPerUser = 4;

/** Finds the subresource `why` of any kind. Discovery and OpenAPI do not list it, so they stay equal to upstream's. */
export function createWhyEndpoints(
  { catalogue, time, types }: Pick<ServerCore, 'catalogue' | 'time' | 'types'>,
  explain: ExplainObject,
  server: HttpHandler,
): (info: RequestInfo) => Endpoint | undefined {
  const running = new Set<RequestContext>();
  const handle = async (kind: ResourceRef<ApiObject>, context: RequestContext) => {
    const { verb, name, namespace } = context.info;
    if (verb !== 'get') throw statusErrors.methodNotSupported(kind, verb);
    if ([...running].filter(({ user }) => user.name === context.user.name).length >= maxRunningPerUser) {
      throw statusErrors.tooManyRequests('Too many requests, please try again later.', 1);
    }
    // Each read needs a seat. If this request kept its own, a small priority level would have none left.
    context.onInitialized?.();
    running.add(context);
    try {
      const { atMs } = context;
      const clock = atMs === undefined ? time : stoppedAt(time, atMs);
      const presentTransport = atMs === undefined ? undefined : readingAs(context, server);
      const access = {
        transport: readingAs(context, server, atMs),
        presentTransport,
        pause: createPause(time),
        time: clock,
      };
      return respondObject({ ...context, types }, 200, await explain(access, { kind, name, namespace }));
    } finally {
      running.delete(context);
    }
  };
  return (info) => {
    const ref = info.subresource === 'why' ? catalogue.find(info)?.ref : undefined;
    const forms = { tables: false, protobuf: false };
    return (
      ref && {
        ...ref,
        ...forms,
        subresource: 'why',
        gvk: ref,
        verbs: ['get'],
        handle: (context) => handle(ref, context),
      }
    );
  };
}

function stoppedAt(time: Time, atMs: number): Time {
  return {
    now: () => atMs,
    monotonic: () => time.monotonic(),
    after: (delayMs, callback) => time.after(delayMs, callback),
  };
}

/** One answer is parsed without a pause. */
const maxAnswerBytes = 4 * 2 ** 20;
const maxTotalBytes = 32 * 2 ** 20;
const maxReads = 1000;

/**
 * Sends GET requests with the credentials and impersonation headers of the caller. They pass authentication, authorization, flow
 * control and the audit log like the caller's own, so an explanation cannot contain more than the caller may read.
 */
function readingAs({ request, peer, query }: RequestContext, server: HttpHandler, atMs?: number): HttpTransport {
  const dated = (path: string): string => {
    if (atMs === undefined) return path;
    return pathAt(
      path,
      query.has('at') ? { at: new Date(atMs).toISOString() } : { atRevision: Number(query.get('atRevision')) },
    );
  };
  const direct = createDirectTransport(server, peer);
  const { upgrade: _upgrade, 'if-none-match': _etag, 'accept-encoding': _encoding, ...kept } = request.headers;
  const tooMuch = (): Error => new CodedError('too-large', 'too much for the server; use the command "trireme why"');
  let leftBytes = maxTotalBytes;
  let reads = 0;
  return {
    async request({ path, headers: { accept = '*/*' }, signal }) {
      if (request.signal?.aborted) throw new CodedError('cancelled', 'the caller has disconnected');
      if (++reads > maxReads || leftBytes <= 0) throw tooMuch();
      const response = await direct.request({
        method: 'GET',
        path: dated(path),
        headers: { ...kept, accept },
        headerValues: request.headerValues,
        signal,
      });
      const body = await readBody(response.body, maxAnswerBytes);
      leftBytes -= body?.length ?? maxAnswerBytes;
      if (!body) throw tooMuch();
      return { ...response, body };
    },
  };
}
