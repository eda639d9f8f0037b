import { statusErrors } from '@trireme/api-machinery';
import type { Bytes } from '@trireme/base';
import {
  type ByteStream,
  type HttpHandler,
  type HttpRequest,
  type HttpResponse,
  type HttpTransport,
  readBody,
  sleep,
  type Time,
} from '@trireme/ports';
import { protobufMediaType } from '@trireme/schema';
import { encodeFrame, opcodes } from '@trireme/streaming';
import { type ApiRequest, readRequest } from '../api-request.ts';
import { annotateTarget, answerOfError, breakConnection, expiredEvent } from './fault-effects.ts';
import { deliverVerb, type RequestFaultName } from './request-faults.ts';

export interface FaultSource {
  /** While false, requests pass unread. */
  isOn(): boolean;
  /** Called for each request of a resource, and for each delivery to a watch. */
  pick(request: ApiRequest, userAgent: string): RequestFaultName | undefined;
  /** How long a slow request or a stale watch waits. */
  delayMs(): number;
}

export interface FaultyHandlerDeps extends FaultSource {
  readonly handler: HttpHandler;
  /** An administrator's access without faults, for the writes that cause conflicts. */
  readonly transport: HttpTransport;
  readonly time: Time;
  /** Performs the fault 'operator-crash'. */
  readonly crash?: (() => void) | undefined;
}

/** Returns the bytes that end the watch, or undefined if the delivery goes on. */
type Deliver = () => Promise<Bytes | undefined>;

const bodyLimitBytes = 3 * 2 ** 20;
const connectingSubresources = ['exec', 'attach', 'portforward', 'proxy'];

/** A handler cannot close its connection, but a body that fails does. The status is for clients that read no further. */
const brokenAnswer: HttpResponse = {
  status: 502,
  headers: {},
  body: { [Symbol.asyncIterator]: () => ({ next: async () => breakConnection() }) },
};

/** Puts faults between the API and clients in other processes. */
export function createFaultyHandler(deps: FaultyHandlerDeps): HttpHandler {
  return async (given, peer) => {
    const head = readRequest({ ...given, body: undefined });
    // A watch may still be open when faults begin.
    const canFail = head.verb === 'watch' || (deps.isOn() && !connectingSubresources.includes(head.subresource));
    if (!head.resource || !canFail) return await deps.handler(given, peer);
    const body = given.body && (await readBody(given.body, bodyLimitBytes));
    if (given.body && !body) return answerOfError(statusErrors.requestEntityTooLarge(`limit is ${bodyLimitBytes}`));
    const http = { ...given, body };
    const request = body ? readRequest(http) : head;
    const fault = deps.pick(request, http.headers['user-agent'] ?? '');
    const response = await sendWith(fault, () => deps.handler(http, peer), request, deps);
    return request.verb === 'watch' ? withFaultyEvents(response, http, request, deps) : response;
  };
}

async function sendWith(
  fault: RequestFaultName | undefined,
  send: () => Promise<HttpResponse>,
  request: ApiRequest,
  { transport, time, delayMs, crash }: FaultyHandlerDeps,
): Promise<HttpResponse> {
  switch (fault) {
    case 'conflicts':
      await annotateTarget(transport, request, time.monotonic().toFixed());
      // Operators may copy annotations, so the object must end as it would without the fault.
      return await send().finally(() => annotateTarget(transport, request, null));
    case 'lost-requests':
      return brokenAnswer;
    case 'lost-answers':
      return await send().then(() => brokenAnswer);
    case 'operator-crash':
      await send().finally(crash);
      return brokenAnswer;
    case 'slow-requests':
      return await sleep(time, delayMs()).then(send);
    case 'throttling':
      return answerOfError(statusErrors.tooManyRequests('Too many requests, please try again later.', 1));
    default:
      return await send();
  }
}

function withFaultyEvents(
  response: HttpResponse,
  { headers }: HttpRequest,
  watch: ApiRequest,
  { pick, time, delayMs }: FaultyHandlerDeps,
): HttpResponse {
  const delivery = { ...watch, verb: deliverVerb, text: watch.text.replace('watch', deliverVerb) };
  const type = response.headers['content-type'] ?? headers.accept ?? '';
  const form = type.startsWith(protobufMediaType) ? 'protobuf' : 'json';
  const deliver: Deliver = async () => {
    const fault = pick(delivery, headers['user-agent'] ?? '');
    if (fault === 'stale-watches') await sleep(time, delayMs());
    return fault === 'expired-watches' ? expiredEvent(form) : undefined;
  };
  const { status, body, onUpgrade } = response;
  if (onUpgrade) return { ...response, onUpgrade: (stream) => onUpgrade(faultyWebSocket(stream, deliver, form)) };
  return status !== 200 || body instanceof Uint8Array ? response : { ...response, body: faultyBody(body, deliver) };
}

function faultyBody(body: AsyncIterable<Bytes>, deliver: Deliver): AsyncIterable<Bytes> {
  const source = body[Symbol.asyncIterator]();
  const done = { done: true, value: undefined } as const;
  let isClosed = false;
  const close = async (): Promise<IteratorResult<Bytes>> => {
    isClosed = true;
    await source.return?.();
    return done;
  };
  const next = async (): Promise<IteratorResult<Bytes>> => {
    const result = isClosed ? done : await source.next();
    const last = result.done ? undefined : await deliver();
    return last ? close().then(() => ({ done: false, value: last })) : result;
  };
  return { [Symbol.asyncIterator]: () => ({ next, return: close }) };
}

/** The server writes one whole frame at a time, and each event is a message. */
function faultyWebSocket(stream: ByteStream, deliver: Deliver, form: 'json' | 'protobuf'): ByteStream {
  const opcode = form === 'json' ? opcodes.text : opcodes.binary;
  let isExpired = false;
  return {
    incoming: stream.incoming,
    end: () => stream.end(),
    destroy: () => stream.destroy(),
    async write(frame) {
      if (isExpired) return;
      const last = ((frame[0] ?? 0) & 0x0f) === opcode ? await deliver() : undefined;
      if (!last) return await stream.write(frame);
      isExpired = true;
      // A message has its own length, so it leaves out that of a protobuf frame.
      await stream.write(encodeFrame(opcode, form === 'json' ? last : last.subarray(4)));
      await stream.write(encodeFrame(opcodes.close, Uint8Array.of(0x03, 0xe8)));
      stream.end();
    },
  };
}
