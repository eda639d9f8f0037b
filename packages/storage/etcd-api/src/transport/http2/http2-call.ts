import { remember } from '@trireme/base';
import { encodeHeaders, type HeaderBlock, type Http2Request } from '@trireme/http2';
import type { CallerCertificate } from '../../service/index.ts';
import type { HttpCall, Page, PlainStream, Trailers } from '../http-call.ts';
import { plainText } from '../pages.ts';

/** The part of the connection that a call uses. */
export interface CallConnection {
  readonly certificate: CallerCertificate | undefined;
  /** Called when a part of an answer is sent. Pings during answers are not counted as flooding. */
  onSend(): void;
}

const head = [
  [':status', '200'],
  ['content-type', 'application/grpc'],
] as const;
const headBlock = encodeHeaders(head);

/** Caches encoded trailers, since most answers have the same. */
const trailersBlock = remember((trailers: Trailers): HeaderBlock => encodeHeaders(Object.entries(trailers)));

/** A request by HTTP/2. */
export class Http2Call implements HttpCall {
  readonly #request: Http2Request;
  readonly #connection: CallConnection;
  #hasHead = false;

  constructor(request: Http2Request, connection: CallConnection) {
    this.#request = request;
    this.#connection = connection;
  }

  get method(): string {
    return this.#request.head.method;
  }

  get path(): string {
    return this.#request.head.path;
  }

  get certificate(): CallerCertificate | undefined {
    return this.#connection.certificate;
  }

  header(name: string): string | undefined {
    return this.#request.head.header(name);
  }

  write(bytes: Buffer): boolean {
    this.#begin();
    return this.#request.write(bytes);
  }

  end(last: Buffer | undefined, trailers: Trailers): void {
    if (last || this.#hasHead) {
      this.#begin();
      this.#request.end(last, trailersBlock(trailers));
      return;
    }
    this.#connection.onSend();
    this.#request.respond(encodeHeaders([...head, ...Object.entries(trailers)]));
    this.#request.end();
  }

  answer({ body, ...head }: Page): void {
    this.#respond(head);
    this.#request.end(this.method === 'HEAD' ? undefined : Buffer.from(body));
  }

  stream(head: Omit<Page, 'body'>): PlainStream {
    this.#respond(head);
    return {
      write: (bytes) => {
        this.#connection.onSend();
        return this.#request.write(bytes);
      },
      end: () => this.#request.end(),
    };
  }

  pause(): void {
    this.#request.pause();
  }

  resume(): void {
    this.#request.resume();
  }

  #respond({ status, contentType = plainText, headers = {} }: Omit<Page, 'body'>): void {
    this.#connection.onSend();
    this.#request.respond(
      encodeHeaders(Object.entries({ ':status': String(status), 'content-type': contentType, ...headers })),
    );
  }

  #begin(): void {
    this.#connection.onSend();
    if (this.#hasHead) return;
    this.#hasHead = true;
    this.#request.respond(headBlock);
  }
}
