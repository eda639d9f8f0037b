import type { ClientHttp2Session, ClientSessionOptions, OutgoingHttpHeaders } from 'node:http2';
import type { ConnectionOptions } from 'node:tls';
import { messageOf } from '@trireme/base';
import { fieldOf } from '@trireme/http1';
import { limits } from '../limits.ts';
import { type BackendListener, type BackendRequest, type BackendStream, unsent } from './backend-stream.ts';
import { Http2BackendStream } from './http2-stream.ts';

/** Passes repeated headers on to the endpoint instead of refusing them. The types of Node.js lack this option. */
const sessionOptions: ClientSessionOptions & { readonly strictSingleValueFields: boolean } = {
  strictSingleValueFields: false,
};

/** A connection to an endpoint that speaks HTTP/2, for many requests at once. */
export class Http2Session {
  readonly #session: ClientHttp2Session;
  #isConnected = false;
  #isUsable = true;

  constructor(
    authority: string,
    source: string | undefined,
    tls: ConnectionOptions | undefined,
    connectMs: number = limits.connectMs,
  ) {
    // Most nodes never need this module, which takes some megabytes.
    const { connect } = process.getBuiltinModule('node:http2');
    this.#session = connect(`${tls ? 'https' : 'http'}://${authority}`, {
      ...sessionOptions,
      ...tls,
      ...(source && { localAddress: source }),
    });
    this.#session.setTimeout(connectMs, () => {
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
    return this.#isUsable && !this.#session.closed && !this.#session.destroyed;
  }

  /** Closes the connection after its requests. */
  close(): void {
    this.#session.close();
  }

  start(request: BackendRequest, listener: BackendListener): BackendStream {
    try {
      const stream = this.#session.request(headersOf(request), { endStream: request.body === 'none' });
      return new Http2BackendStream(
        stream,
        {
          method: request.method,
          silenceMs: request.timeouts?.readSilenceMs ?? limits.backendSilenceMs,
          isConnected: () => this.#isConnected,
        },
        listener,
      );
    } catch (error) {
      return unsent(messageOf(error), listener);
    }
  }
}

function headersOf({ method, target, fields }: BackendRequest): OutgoingHttpHeaders {
  const passed = fields.filter(([name]) => name !== 'host' && name !== 'http2-settings');
  const byName = Map.groupBy(passed, ([name]) => name);
  return {
    ...Object.fromEntries([...byName].map(([name, all]) => [name, all.map(([, value]) => value)])),
    ':method': method,
    ':path': target,
    ':authority': fieldOf(fields, 'host') ?? '',
    // gRPC servers refuse requests without it.
    te: 'trailers',
  };
}
