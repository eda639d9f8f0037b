import { CodedError, getOwn, setOwn } from '@trireme/base';
import {
  connectionHeaders,
  encodeHeaders,
  errorCodes,
  type Http2Request,
  type RequestHead,
  type RequestListener,
} from '@trireme/http2';
import type { Body, CancelSignal, HttpResponse, Peer } from '@trireme/ports';
import { answer, type ExchangeDeps, joinHeader, logBrokenOff, splitHeader } from './exchange.ts';

/** The part of a body that is accepted before the handler reads it. */
const readAheadBytes = 64 * 1024;

/** Handles a request on a stream of an HTTP/2 connection. */
export function exchangeHttp2(deps: ExchangeDeps, request: Http2Request, peer: () => Peer): RequestListener {
  const exchange = new Http2Exchange(deps, request, peer);
  // A small body arrives together with the headers, so the handler gets it whole.
  queueMicrotask(() => void exchange.run());
  return exchange;
}

/** Is its own signal, because an AbortController for each request costs more than the rest of the exchange. */
class Http2Exchange implements RequestListener, CancelSignal {
  aborted = false;
  readonly #deps: ExchangeDeps;
  readonly #request: Http2Request;
  readonly #peer: () => Peer;
  readonly #abortListeners = new Set<() => void>();
  #received: Buffer[] = [];
  #receivedBytes = 0;
  #hasWholeBody = false;
  /** True once the handler has stopped reading: the rest of the body is dropped. */
  #discards = false;
  #wakeReader: (() => void) | undefined;
  #wakeWriter: (() => void) | undefined;

  constructor(deps: ExchangeDeps, request: Http2Request, peer: () => Peer) {
    this.#deps = deps;
    this.#request = request;
    this.#peer = peer;
  }

  addEventListener(_type: 'abort', listener: () => void): void {
    this.#abortListeners.add(listener);
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    this.#abortListeners.delete(listener);
  }

  onBody(bytes: Buffer): void {
    if (this.#discards) return;
    this.#received.push(bytes);
    this.#receivedBytes += bytes.length;
    if (this.#receivedBytes >= readAheadBytes) this.#request.pause();
    this.#wakeReader?.();
  }

  onBodyEnd(): void {
    this.#hasWholeBody = true;
    this.#wakeReader?.();
  }

  onRoom(): void {
    this.#wakeWriter?.();
  }

  onClose(): void {
    this.aborted = true;
    this.#wakeReader?.();
    this.#wakeWriter?.();
    for (const listener of [...this.#abortListeners]) listener();
    this.#abortListeners.clear();
  }

  async run(): Promise<void> {
    const { head } = this.#request;
    const body = this.#body();
    const response = await answer(
      this.#deps,
      {
        method: head.method,
        path: head.path,
        headers: headersOf(head),
        headerValues: (wanted) => head.fields.flatMap(({ name, value }) => (name === wanted ? [value] : [])),
        ...(body && { body }),
        signal: this,
      },
      this.#peer(),
    );
    if (this.aborted) return;
    try {
      await this.#respond(response);
    } catch (error) {
      if (!this.aborted) logBrokenOff(this.#deps, head.path, response, error);
      this.#request.reset(errorCodes.internalError);
    }
  }

  #body(): Body | undefined {
    if (!this.#hasWholeBody) return { [Symbol.asyncIterator]: () => this.#pieces() };
    if (this.#received.length === 0) return undefined;
    const whole = this.#received.length === 1 ? (this.#received[0] as Buffer) : Buffer.concat(this.#received);
    this.#received = [];
    return whole;
  }

  async *#pieces(): AsyncGenerator<Uint8Array> {
    try {
      for (;;) {
        const piece = this.#received.shift();
        if (piece) {
          this.#receivedBytes -= piece.length;
          yield piece;
        } else if (this.#hasWholeBody) return;
        else if (this.aborted) throw new CodedError('connection-gone', 'read the request: the client has left.');
        else {
          this.#request.resume();
          if (this.#received.length === 0 && !this.#hasWholeBody) await this.#until('reader');
        }
      }
    } finally {
      this.#discards = true;
      this.#received = [];
      this.#request.resume();
    }
  }

  async #respond({ status, headers, body }: HttpResponse): Promise<void> {
    const request = this.#request;
    request.respond(headOf(status, headers, body));
    if (request.head.method === 'HEAD') request.end();
    else if (body instanceof Uint8Array) request.end(asBuffer(body));
    else await this.#stream(body);
  }

  /** Asks for the next piece, and returns the last one to the source, when the client's window has taken it. */
  async #stream(body: AsyncIterable<Uint8Array>): Promise<void> {
    const request = this.#request;
    const source = body[Symbol.asyncIterator]();
    // Ends the source at once, even if it waits for its next piece.
    const closeSource = (): void => void source.return?.()?.catch(() => undefined);
    this.addEventListener('abort', closeSource);
    // Sends the headers: the first piece may come much later.
    request.write(emptyPiece);
    try {
      for (let next = await source.next(); !next.done && !this.aborted; next = await source.next(next.value)) {
        if (next.value.length > 0 && !request.write(asBuffer(next.value)) && !this.aborted) await this.#until('writer');
      }
      this.removeEventListener('abort', closeSource);
      request.end();
    } catch (error) {
      this.removeEventListener('abort', closeSource);
      if (!this.aborted) closeSource();
      throw error;
    }
  }

  async #until(who: 'reader' | 'writer'): Promise<void> {
    await new Promise<void>((resolve) => {
      if (who === 'reader') this.#wakeReader = resolve;
      else this.#wakeWriter = resolve;
    });
  }
}

const emptyPiece = Buffer.alloc(0);

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

function headersOf(head: RequestHead): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const { name, value } of head.fields) {
    const before = getOwn(headers, name);
    setOwn(headers, name, before === undefined ? value : joinHeader(name, [before, value]));
  }
  if (headers.host === undefined && head.authority !== undefined) headers.host = head.authority;
  return headers;
}

function headOf(status: number, headers: HttpResponse['headers'], body: Body): Buffer {
  const fields: [name: string, value: string][] = [[':status', String(status)]];
  for (const name in headers) {
    if (connectionHeaders.has(name)) continue;
    for (const value of splitHeader(headers[name] as string)) fields.push([name, value]);
  }
  if (body instanceof Uint8Array && headers['content-length'] === undefined)
    fields.push(['content-length', String(body.length)]);
  if (headers.date === undefined) fields.push(['date', httpDate()]);
  return encodeHeaders(fields);
}

let dateSecond = 0;
let dateText = '';

/** The value of a Date header for now. Made once a second. */
function httpDate(): string {
  const nowMs = Date.now();
  const second = Math.floor(nowMs / 1000);
  if (second !== dateSecond) {
    dateSecond = second;
    dateText = new Date(nowMs).toUTCString();
  }
  return dateText;
}
