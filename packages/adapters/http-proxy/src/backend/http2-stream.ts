import type { ClientHttp2Stream, IncomingHttpHeaders, IncomingHttpStatusHeader } from 'node:http2';
import { messageOf } from '@trireme/base';
import type { Fields } from '@trireme/http1';
import { responseFraming } from '@trireme/http1';
import { errorCodes } from '@trireme/http2';
import type { BackendFailure, BackendListener, BackendStream } from './backend-stream.ts';

export interface Http2RequestFacts {
  readonly method: string;
  readonly silenceMs: number;
  /** True once the connection has reached the endpoint. */
  isConnected(): boolean;
}

const endStreamFlag = 0x1;

/** One request to an endpoint that speaks HTTP/2. */
export class Http2BackendStream implements BackendStream {
  readonly #stream: ClientHttp2Stream;
  readonly #request: Http2RequestFacts;
  /** Undefined after its last call. */
  #listener: BackendListener | undefined;
  #hasAnswer = false;
  /** The part of the announced Content-Length that has not arrived. Undefined for an answer without a length. */
  #missingBytes: number | undefined;
  #trailers: Fields | undefined;
  /** The endpoint has sent END_STREAM. */
  #hasEnded = false;

  constructor(stream: ClientHttp2Stream, request: Http2RequestFacts, listener: BackendListener) {
    this.#stream = stream;
    this.#request = request;
    this.#listener = listener;
    stream.setTimeout(request.silenceMs, () => this.#fail('the endpoint did not answer in time', 'timeout'));
    stream.on('response', (headers, flags) => this.#answer(headers, (flags & endStreamFlag) !== 0));
    stream.on('data', (chunk: Buffer) => {
      if (this.#missingBytes !== undefined) this.#missingBytes -= chunk.length;
      this.#listener?.onAnswerBody(chunk);
    });
    stream.on('trailers', (headers) => {
      this.#trailers = fieldsOf(headers);
    });
    // No event tells END_STREAM from a reset without an error. But after a reset, Node.js closes the stream before it ends the data.
    const push = stream.push.bind(stream);
    stream.push = (chunk: unknown, encoding) => {
      if (chunk === null && !stream.closed) this.#hasEnded = true;
      return push(chunk, encoding);
    };
    // 'end' also follows a reset. Trailers prove that the answer is complete, even if the client is still sending.
    stream.on('end', () => {
      if (this.#trailers) this.#complete();
    });
    stream.on('drain', () => this.#listener?.onEndpointRoom());
    stream.on('error', (error) => this.#fail(messageOf(error)));
    stream.on('close', () => {
      const isWhole = this.#missingBytes === undefined ? this.#hasEnded : this.#missingBytes <= 0;
      if (this.#hasAnswer && isWhole && stream.rstCode === errorCodes.noError) this.#complete();
      else this.#fail('the endpoint reset the request');
    });
  }

  write(bytes: Buffer): boolean {
    return this.#stream.write(bytes);
  }

  end(): void {
    this.#stream.end();
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  cancel(): void {
    this.#listener = undefined;
    this.#stream.close(errorCodes.cancel);
    // Node.js frees a stream only after its data was read.
    this.#stream.resume();
  }

  #answer(headers: IncomingHttpHeaders & IncomingHttpStatusHeader, isAll: boolean): void {
    const status = headers[':status'] ?? 502;
    const fields = fieldsOf(headers);
    try {
      const framing = responseFraming(status, this.#request.method, fields);
      this.#hasAnswer = true;
      if (framing.type === 'length') this.#missingBytes = framing.bytes;
      this.#listener?.onAnswer({ status, fields, framing, keepsAlive: true });
    } catch (error) {
      this.#fail(messageOf(error), 'malformed');
    }
    // A gRPC error has only headers. The client must get them together with the end of its stream.
    if (isAll) this.#complete();
  }

  #complete(): void {
    const listener = this.#listener;
    if (this.#stream.writableEnded) this.#listener = undefined;
    else this.cancel();
    listener?.onAnswerEnd(this.#trailers);
  }

  #fail(message: string, type: BackendFailure['type'] = this.#request.isConnected() ? 'broken' : 'refused'): void {
    const listener = this.#listener;
    this.cancel();
    listener?.onFailure({ type, message });
  }
}

function fieldsOf(headers: IncomingHttpHeaders): Fields {
  return Object.entries(headers).flatMap(([name, value = '']): Fields => {
    if (name.startsWith(':')) return [];
    return Array.isArray(value) ? value.map((each) => [name, each] as const) : [[name, String(value)]];
  });
}
