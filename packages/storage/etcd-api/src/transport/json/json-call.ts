import type { JsonMethod } from '../../json/index.ts';
import { toRpcError } from '../../mapping/index.ts';
import type { CallerCertificate } from '../../service/index.ts';
import { failureIn } from '../grpc-headers.ts';
import type { GrpcCall, HttpCallListener, Page, PlainCall, PlainStream, Trailers } from '../http-call.ts';
import { frameOf, prefixBytes } from '../message-reader.ts';
import type { MethodCall, MethodCalls } from '../method-calls.ts';
import type { ServedMethod } from '../served-method.ts';
import { contentType, failurePage } from './json-pages.ts';
import { JsonReader } from './json-reader.ts';

/** The maximum ratio of the JSON text to its message. Base64 adds a third, and field names and numbers add more. */
const textFactor = 2;

/** Adapts a request with JSON to a gRPC call. The answer of a streaming method has one line for each message. */
export class JsonCall implements GrpcCall, HttpCallListener {
  readonly isJson = true;
  readonly #http: PlainCall;
  readonly #json: JsonMethod;
  readonly #single: boolean;
  readonly #reader: JsonReader;
  readonly #call: MethodCall;
  #stream: PlainStream | undefined;
  #hasRequest = false;
  /** A complete answer, which is sent when the request was read. */
  #answer: Page | undefined;
  #isRead = false;

  constructor(http: PlainCall, json: JsonMethod, method: ServedMethod, calls: MethodCalls) {
    this.#http = http;
    this.#json = json;
    this.#single = method.single;
    this.#reader = new JsonReader(textFactor * method.maxMessageBytes);
    this.#call = calls.begin(this, method);
  }

  onBody(bytes: Buffer): void {
    if (this.#isFull) return;
    this.#attempt(() => {
      for (const text of this.#reader.read(bytes)) {
        this.#ask(text);
        if (this.#isFull) return;
      }
    });
  }

  onBodyEnd(): void {
    this.#isRead = true;
    if (this.#answer) {
      this.#http.answer(this.#answer);
      return;
    }
    this.#attempt(() => {
      if (!this.#isFull) this.#reader.end();
      // An empty body is an empty message.
      if (this.#single && !this.#hasRequest) this.#ask('{}');
    });
    this.#call.onBodyEnd();
  }

  onRoom(): void {
    this.#call.onRoom();
  }

  onClose(): void {
    this.#call.onClose();
  }

  /** gRPC metadata has a prefix in the names of HTTP headers, except for these two. */
  header(name: string): string | undefined {
    const isPlain = name === 'grpc-timeout' || name === 'authorization';
    return this.#http.header(isPlain ? name : `grpc-metadata-${name}`);
  }

  get certificate(): CallerCertificate | undefined {
    return this.#http.certificate;
  }

  write(frame: Buffer): boolean {
    this.#stream ??= this.#http.stream({ status: 200, contentType });
    return this.#stream.write(Buffer.from(`{"result":${this.#textOf(frame)}}\n`));
  }

  end(last: Buffer | undefined, trailers: Trailers): void {
    const failure = failureIn(trailers);
    if (this.#stream) {
      if (failure) this.#stream.write(Buffer.from(`${JSON.stringify({ error: failure })}\n`));
      this.#stream.end();
      return;
    }
    this.#answer = failure ? failurePage(failure) : { status: 200, contentType, body: last ? this.#textOf(last) : '' };
    if (this.#isRead) this.#http.answer(this.#answer);
    else this.#http.resume();
  }

  pause(): void {
    this.#http.pause();
  }

  resume(): void {
    this.#http.resume();
  }

  /** True if the rest of the request is ignored. */
  get #isFull(): boolean {
    return this.#answer !== undefined || (this.#single && this.#hasRequest);
  }

  #ask(text: string): void {
    this.#hasRequest = true;
    this.#call.onBody(frameOf(this.#json.encodeRequest(text)));
  }

  #textOf(frame: Buffer): string {
    return this.#json.decodeResponse(frame.subarray(prefixBytes));
  }

  #attempt(read: () => void): void {
    try {
      read();
    } catch (error) {
      this.#call.fail(toRpcError(error));
    }
  }
}
