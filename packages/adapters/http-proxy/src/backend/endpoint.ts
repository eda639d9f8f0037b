import type { ConnectionOptions } from 'node:tls';
import { hostPort, messageOf } from '@trireme/base';
import type { BackendTls, HttpBackend, HttpEndpoint } from '@trireme/http-routing';
import { markOf } from '../affinity-cookie.ts';
import type { Deadlines } from '../deadlines.ts';
import { limits } from '../limits.ts';
import { type BackendListener, type BackendRequest, type BackendStream, unsent } from './backend-stream.ts';
import { endpointTls } from './endpoint-tls.ts';
import { Http1BackendConnection, type Http1ConnectionOwner } from './http1-stream.ts';
import { Http2Session } from './http2-session.ts';

/** Settings of TLS change with their Secrets, so old ones must not pile up. */
const maxTlsVariants = 16;

/** An address of a pod, with its connections. */
export class Endpoint implements Http1ConnectionOwner {
  /** '10.244.0.5:80', '[fd00::5]:80'. */
  readonly authority: string;
  readonly deadlines: Deadlines;
  readonly tls: ConnectionOptions | undefined;
  /** Requests in progress. */
  openRequests = 0;
  /** Until this time, new requests go to other endpoints if there are any. */
  avoidedUntilMs = 0;
  readonly address: HttpEndpoint;
  /** Open connections without a request. The most recently used connection is last. */
  readonly #idle: Http1BackendConnection[] = [];
  #session: Http2Session | undefined;
  #isRemoved = false;
  #mark: string | undefined;
  /** The same address with other settings of TLS, by their JSON. A connection serves only the settings that it was made with. */
  readonly #variants = new Map<string, Endpoint>();

  constructor(address: HttpEndpoint, deadlines: Deadlines, tls?: ConnectionOptions) {
    this.tls = tls;
    this.address = address;
    this.authority = hostPort(address.address, address.port);
    this.deadlines = deadlines;
  }

  /** True once the Service no longer has this endpoint. */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Names this endpoint in affinity cookies. */
  get mark(): string {
    this.#mark ??= markOf(this.authority);
    return this.#mark;
  }

  /** The connections to this endpoint with these settings of TLS. */
  over(tls: BackendTls | undefined): Pick<Endpoint, 'start'> {
    if (!tls) return this;
    const key = JSON.stringify(tls);
    const known = this.#variants.get(key);
    if (known) return known;
    if (this.#variants.size >= maxTlsVariants) this.#removeVariants();
    try {
      const variant = new Endpoint(this.address, this.deadlines, endpointTls(tls));
      this.#variants.set(key, variant);
      return variant;
    } catch (error) {
      const message = `the client certificate for it cannot be used: ${messageOf(error)}`;
      return { start: (_protocol, _request, _maxIdleMs, listener) => unsent(message, listener) };
    }
  }

  #removeVariants(): void {
    for (const variant of this.#variants.values()) variant.remove();
    this.#variants.clear();
  }

  /** Sends a request. Reuses a connection that has been idle for less than `maxIdleMs`, or opens a new one. */
  start(
    protocol: HttpBackend['protocol'],
    request: BackendRequest,
    maxIdleMs: number,
    listener: BackendListener,
  ): BackendStream {
    if (protocol === 'h2c') {
      if (!this.#session?.isUsable)
        this.#session = new Http2Session(this.authority, this.address.source, this.tls, request.timeouts?.connectMs);
      return this.#session.start(request, listener);
    }
    const connection = this.#connection(maxIdleMs);
    connection.start(request, listener);
    return connection;
  }

  /** Marks this endpoint as failed for `limits.avoidFailedMs`. */
  avoid(): void {
    this.avoidedUntilMs = performance.now() + limits.avoidFailedMs;
  }

  #connection(maxIdleMs: number): Http1BackendConnection {
    const last = this.#idle.at(-1);
    if (!last || performance.now() - last.idleSinceMs >= maxIdleMs) {
      return new Http1BackendConnection(this.address, this);
    }
    this.#idle.pop();
    return last;
  }

  onIdle(connection: Http1BackendConnection): void {
    if (this.#isRemoved) connection.cancel();
    else this.#idle.push(connection);
  }

  onClose(connection: Http1BackendConnection): void {
    const at = this.#idle.lastIndexOf(connection);
    if (at >= 0) this.#idle.splice(at, 1);
  }

  /** Closes idle connections now, and busy connections when their request ends. */
  remove(): void {
    this.#isRemoved = true;
    this.#session?.close();
    this.#removeVariants();
    for (const connection of this.#idle.splice(0)) connection.cancel();
  }
}
