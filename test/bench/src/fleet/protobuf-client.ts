import { createSecureContext } from 'node:tls';
import type { JsonObject } from '@trireme/base';
import { builtinTypes, decodeProtobuf, encodeProtobuf, protobufMediaType } from '@trireme/schema';
import { clientHeaders, originOf } from '../load/api-requests.ts';
import { now } from '../load/closed-loops.ts';
import { type Connection, connectGrpc, type Endpoint } from '../load/connection.ts';
import { createRequestTemplate } from '../load/template.ts';

interface Request {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH';
  readonly path: string;
  /** An object, or a strategic merge patch. */
  readonly body?: object | undefined;
  /** Called when the status 200 has arrived. */
  onOpen?(): void;
  /** Takes the body of such an answer in parts, in place of `Answer.body`. */
  onPart?(part: Buffer): void;
}

export interface Answer {
  /** Below 100 if the connection failed. */
  readonly status: number;
  readonly body: Buffer;
  readonly retryAfterMs?: number | undefined;
}

const mostRetries = 10;

/** One connection with the habits of client-go: it connects when a request needs it, and obeys Retry-After. */
export class ProtobufClient {
  isClosed = false;
  readonly #endpoint: Endpoint;
  readonly #onRetry: () => void;
  #connection: Connection | undefined;
  #connecting: Promise<void> | undefined;

  constructor(endpoint: Endpoint, onRetry = (): void => undefined) {
    // A context for each attempt to connect would take the CPU from a server that restarts.
    const tls = endpoint.tls && { ...endpoint.tls, secureContext: createSecureContext(endpoint.tls) };
    this.#endpoint = { ...endpoint, tls };
    this.#onRetry = onRetry;
  }

  async send(request: Request): Promise<Answer> {
    for (let retries = 0; ; retries++) {
      if (!this.#connection?.isOpen && !this.isClosed) {
        this.#connecting ??= this.#connect();
        await this.#connecting;
      }
      const answer = await this.#call(request);
      if (answer.retryAfterMs === undefined || retries === mostRetries) return answer;
      this.#onRetry();
      await pause(answer.retryAfterMs);
    }
  }

  /** Rejects unless the object was created. */
  async create(path: string, body: object): Promise<Answer> {
    const answer = await this.send({ method: 'POST', path, body });
    if (answer.status !== 201) throw new Error(`POST ${path}: ${describeAnswer(answer)}`);
    return answer;
  }

  close(): void {
    this.isClosed = true;
    this.#connection?.close();
  }

  async #connect(): Promise<void> {
    this.#connection = await connectGrpc(this.#endpoint, now).catch(() => undefined);
    this.#connecting = undefined;
    if (this.isClosed) this.close();
  }

  async #call({ method, path, body, onOpen, onPart }: Request): Promise<Answer> {
    const connection = this.#connection;
    if (!connection) return { status: 0, body: Buffer.from('no connection') };
    const isPatch = method === 'PATCH';
    const type = isPatch ? 'application/strategic-merge-patch+json' : protobufMediaType;
    const template = createRequestTemplate({
      ...{ ...originOf(this.#endpoint), method, path },
      headers: { accept: `${protobufMediaType}, */*`, ...clientHeaders, ...(body && { 'content-type': type }) },
      body: body && (isPatch ? Buffer.from(JSON.stringify(body)) : encodeProtobuf(builtinTypes, body as JsonObject)),
    });
    const parts: Buffer[] = [];
    let take = (part: Buffer): void => void parts.push(part);
    let retryAfterMs: number | undefined;
    return await new Promise((resolve) => {
      connection.start({
        ...{ isPlain: true, template, fill: () => undefined },
        onHeaders(status, retryAfter) {
          if (retryAfter && (status === 429 || status >= 500)) retryAfterMs = Number(retryAfter) * 1000;
          if (status !== 200) return;
          take = onPart ?? take;
          onOpen?.();
        },
        onMessage: (bytes, start, end) => take(bytes.subarray(start, end)),
        onEnd: (status, message) =>
          resolve({ status, retryAfterMs, body: message ? Buffer.from(message) : Buffer.concat(parts) }),
      });
      connection.flush();
    });
  }
}

export const objectOf = <Kind>(body: Uint8Array): Kind => decodeProtobuf(builtinTypes, body).value as Kind;

export const describeAnswer = ({ status, body }: Answer): string =>
  `status ${status}: ${body.toString('latin1', 0, 400).replace(/[^ -~]+/g, ' ')}`;

/** A sleep that does not keep the process alive. */
export const pause = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms).unref());
