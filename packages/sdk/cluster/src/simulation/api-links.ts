import { parseRequestInfo } from '@trireme/apiserver';
import { type Bytes, CodedError } from '@trireme/base';
import { type HttpRequest, type HttpResponse, sleep, type Time } from '@trireme/ports';
import type { SeededRandom } from '@trireme/testkit';
import type { Lifetime } from '../lifetime.ts';
import type { LinkToApi } from '../world.ts';

/** A request of one process to the API. */
export interface ApiCall {
  /** 'operator', 'node-1', 'member-2/controllers' or 'member-2/scheduler'. */
  readonly client: string;
  /** 'get', 'list', 'watch', 'create', 'update', 'patch', 'delete' or 'deletecollection'. */
  readonly verb: string;
  readonly resource: string;
  readonly subresource: string;
  /** Without the query. */
  readonly path: string;
}

export interface ApiAnswer extends ApiCall {
  /** The HTTP status; 0 if the client got no answer. */
  readonly status: number;
}

/** A fault on the way between clients and the API. To break the connection, a function rejects. */
export interface Interference {
  affects(call: ApiCall): boolean;
  /** Stands in for the request. `send` passes it on. */
  request?(send: () => Promise<HttpResponse>, call: ApiCall): Promise<HttpResponse>;
  /** Returns what a watch delivers instead of these events. Later events wait for it. */
  events?(chunk: Bytes, call: ApiCall): Promise<Bytes>;
}

/** The network between all clients and the API. */
export interface ApiLinks {
  readonly link: LinkToApi;
  readonly interferences: Set<Interference>;
}

export interface ApiLinksDeps {
  readonly time: Time;
  readonly random: SeededRandom;
  readonly onAnswer: (answer: ApiAnswer) => void;
}

export function createApiLinks({ time, random, onAnswer }: ApiLinksDeps): ApiLinks {
  const interferences = new Set<Interference>();
  const affecting = (call: ApiCall): readonly Interference[] => [...interferences].filter((one) => one.affects(call));

  const carry = async (call: ApiCall, life: Lifetime, send: () => Promise<HttpResponse>): Promise<HttpResponse> => {
    // Each request takes time, so requests overtake each other, and a client that never pauses cannot stop the clock.
    await sleep(time, 1 + random.below(3));
    const disturbed = affecting(call).reduce((next, { request }) => (request ? () => request(next, call) : next), send);
    const response = await disturbed();
    if (response.body instanceof Uint8Array) return response;
    return { ...response, body: disturbedStream(response.body, life, call, affecting) };
  };

  const link: LinkToApi = (client, life, api) => ({
    request: (request) =>
      new Promise((resolve, reject) => {
        if (life.ended) return;
        const call = callOf(client, request);
        let isOpen = true;
        const end = (status: number, tell: () => void): void => {
          if (!isOpen) return;
          isOpen = false;
          request.signal?.removeEventListener('abort', cancel);
          onAnswer({ ...call, status: life.ended ? 0 : status });
          if (!life.ended) tell();
        };
        const fail = (error: unknown): void => end(0, () => reject(error));
        // A cancelled request stays on its way, and can still take effect.
        const cancel = (): void => fail(new CodedError('cancelled', 'the client cancelled the request'));
        request.signal?.addEventListener('abort', cancel);
        carry(call, life, () => api.request(request)).then((answer) => end(answer.status, () => resolve(answer)), fail);
      }),
  });
  return { link, interferences };
}

export function isWrite({ verb }: Pick<ApiCall, 'verb'>): boolean {
  return verb !== 'get' && verb !== 'list' && verb !== 'watch';
}

function callOf(client: string, request: HttpRequest): ApiCall {
  const [path = '', query] = request.path.split('?');
  const { verb, resource, subresource } = parseRequestInfo(request.method, path, new URLSearchParams(query));
  return { client, verb, resource, subresource, path };
}

/** The stream of a watch. When the client's process ends, the stream is closed at the server too. */
function disturbedStream(
  body: AsyncIterable<Bytes>,
  life: Lifetime,
  call: ApiCall,
  affecting: (call: ApiCall) => readonly Interference[],
): AsyncIterable<Bytes> {
  const source = body[Symbol.asyncIterator]();
  const close = async (): Promise<IteratorResult<Bytes>> => {
    forget();
    await source.return?.();
    return { done: true, value: undefined };
  };
  const forget = life.onEnd(() => void close());
  const read = async (): Promise<IteratorResult<Bytes>> => {
    const result = await source.next();
    if (result.done) return await close();
    let chunk = result.value;
    for (const { events } of affecting(call)) if (events) chunk = await events(chunk, call);
    return { done: false, value: chunk };
  };
  const next = (): Promise<IteratorResult<Bytes>> =>
    new Promise((resolve, reject) => {
      read().then(
        (result) => life.ended || resolve(result),
        (error: unknown) => close().then(() => life.ended || reject(error)),
      );
    });
  return { [Symbol.asyncIterator]: () => ({ next, return: close }) };
}
