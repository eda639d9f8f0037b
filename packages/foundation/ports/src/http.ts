import { type Bytes, concatBytes } from '@trireme/base';
import type { CancelSignal } from './time.ts';

/**
 * HTTP requests and responses as values. A server is a function, which clients can call directly or through sockets. Header
 * names are lower case. `path` includes the query: '/api/v1/pods?watch=1'.
 */
export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Headers;
  /**
   * The values of a header as the client sent them, which `headers` joins if there are several. Absent: the values in `headers`
   * are separated by newlines.
   */
  readonly headerValues?: ((name: string) => readonly string[]) | undefined;
  readonly body?: Body | undefined;
  /** Aborts when the caller disconnects or cancels. */
  readonly signal?: CancelSignal | undefined;
}

export type Headers = Readonly<Record<string, string>>;
/**
 * The reader of a stream owns its pieces. It may return the last piece as the argument of `next`, and the source may then
 * overwrite it.
 */
export type Body = Bytes | AsyncIterable<Bytes>;

export interface HttpResponse {
  readonly status: number;
  readonly headers: Headers;
  /** A stream has one reader. Leaving it early cancels the request. */
  readonly body: Body;
  /** With status 101: the connection after the upgrade. A server receives it through `onUpgrade`. */
  readonly stream?: ByteStream | undefined;
  readonly onUpgrade?: ((stream: ByteStream) => void) | undefined;
  /** The body is finite and large, so an adapter may compress it if the client accepts that. */
  readonly compressible?: boolean | undefined;
}

/** Both directions of a connection. */
export interface ByteStream {
  /** Has one reader. Ends when the other side has ended its stream. */
  readonly incoming: AsyncIterable<Bytes>;
  /** Resolves when more can be written. Rejects if the connection is closed. */
  write(bytes: Bytes): Promise<void>;
  /** Ends the outgoing direction. */
  end(): void;
  /** Closes the connection immediately. Safe to repeat. */
  destroy(): void;
}

/** The other end of a connection, as verified by the transport. */
export interface Peer {
  /** With the port: '10.0.0.1:41000', '[fd00::1]:41000'. */
  readonly address: string;
  /** The client certificate, already verified against the server's client CA. */
  readonly certificate?:
    | {
        readonly commonName: string;
        readonly organizations: readonly string[];
        readonly fingerprint: string;
        /** The common name of its CA. */
        readonly issuerName?: string | undefined;
        /** The end of its validity, in milliseconds since the epoch. */
        readonly notAfterMs?: number | undefined;
      }
    | undefined;
  /** The reason why the client certificate is invalid. A server with authentication refuses such a peer. */
  readonly certificateError?: string | undefined;
  /** That invalid certificate in PEM. The client has proved that it has the key, and nothing else about it is verified. */
  readonly invalidCertificatePem?: string | undefined;
  /**
   * The common name of an authenticating proxy, which names its users in headers. Its certificate, verified against a CA
   * for proxies, gives no rights by itself.
   */
  readonly proxyName?: string | undefined;
}

/** A server as a function. It answers every request. An exception is a bug and becomes status 500. */
export type HttpHandler = (request: HttpRequest, peer: Peer) => Promise<HttpResponse>;

/** Sends requests to one server, or to a set of equal servers. Rejects only if there is no response. */
export interface HttpTransport {
  request(request: HttpRequest): Promise<HttpResponse>;
  close?(): Promise<void>;
}

/** Reads a complete body. Returns undefined, and stops reading, if it is larger than `limitBytes`. */
export async function readBody(body: Body | undefined, limitBytes: number): Promise<Uint8Array | undefined> {
  if (body === undefined) return new Uint8Array(0);
  if (body instanceof Uint8Array) return body.length <= limitBytes ? body : undefined;
  const parts: Bytes[] = [];
  let size = 0;
  for await (const part of body) {
    size += part.length;
    if (size > limitBytes) return undefined;
    parts.push(part);
  }
  return parts.length === 1 ? (parts[0] as Uint8Array) : concatBytes(parts);
}
