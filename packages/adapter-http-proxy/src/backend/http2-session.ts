import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { messageOf } from '@trireme/base';
import type { HttpEndpoint } from '@trireme/http-routing';
import type { Fields } from '../http1/fields.ts';
import { limits } from '../limits.ts';
import type { BackendListener, BackendRequest, BackendStream } from './backend-stream.ts';

/** A connection to an endpoint that speaks HTTP/2 without TLS, for many requests at once. */
export class Http2Session {
  readonly #session: ClientHttp2Session;
  #isConnected = false;
  #isUsable = true;

  constructor({ address, port }: HttpEndpoint) {
    // Most nodes never need this module, which takes some megabytes.
    const { connect } = process.getBuiltinModule('node:http2');
    const host = address.includes(':') ? `[${address}]` : address;
    this.#session = connect(`http://${host}:${port}`);
    this.#session.setTimeout(limits.connectMs, () => {
      if (!this.#isConnected) this.#session.destroy(new Error('the endpoint did not answer in time'));
    });
    this.#session.on('connect', () => {
      this.#isConnected = true;
    });
    const unusable = (): void => {
      this.#isUsable = false;
    };
    this.#session.on('error', unusable).on('goaway', unusable).on('close', unusable);
  }

  get isUsable(): boolean {
    return this.#isUsable;
  }

  /** Closes the connection after its requests. */
  close(): void {
    this.#session.close();
  }

  start({ method, target, fields, body }: BackendRequest, listener: BackendListener): BackendStream {
    const host = fields.find(([name]) => name === 'host')?.[1] ?? '';
    const headers = Object.fromEntries(fields.filter(([name]) => name !== 'host'));
    const stream = this.#session.request(
      // gRPC servers refuse requests without `te`.
      { ...headers, ':method': method, ':path': target, ':authority': host, te: 'trailers' },
      { endStream: body === 'none' },
    );
    stream.setTimeout(limits.backendSilenceMs, () => stream.close());
    this.#report(stream, listener);
    return {
      write: (bytes) => stream.write(bytes),
      end: () => void stream.end(),
      pause: () => void stream.pause(),
      resume: () => void stream.resume(),
      cancel() {
        stream.removeAllListeners();
        stream.on('error', () => undefined);
        stream.close();
      },
    };
  }

  #report(stream: ClientHttp2Stream, listener: BackendListener): void {
    let trailers: Fields = [];
    let isOver = false;
    const fail = (message: string): void => {
      if (isOver) return;
      isOver = true;
      listener.onFailure({ type: this.#isConnected ? 'broken' : 'refused', message });
    };
    stream.on('response', (headers) => {
      const status = headers[':status'] ?? 502;
      listener.onAnswer({
        status,
        fields: fieldsOf(headers),
        framing: { type: 'chunked' },
        keepsAlive: true,
      });
    });
    stream.on('trailers', (headers) => {
      trailers = fieldsOf(headers);
    });
    stream.on('data', (chunk: Buffer) => listener.onAnswerBody(chunk));
    stream.on('drain', () => listener.onEndpointRoom());
    stream.on('error', (error) => fail(messageOf(error)));
    stream.on('close', () => {
      if (stream.rstCode !== 0) fail('the endpoint reset the request');
      else if (!isOver) {
        isOver = true;
        listener.onAnswerEnd(trailers);
      }
    });
  }
}

function fieldsOf(headers: IncomingHttpHeaders): Fields {
  return Object.entries(headers).flatMap(([name, value = '']): Fields => {
    if (name.startsWith(':')) return [];
    return Array.isArray(value) ? value.map((each) => [name, each] as const) : [[name, String(value)]];
  });
}
