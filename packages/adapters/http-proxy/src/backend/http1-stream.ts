import type { Socket } from 'node:net';
import { connect } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { connect as connectTls } from 'node:tls';
import { messageOf } from '@trireme/base';
import type { HttpEndpoint } from '@trireme/http-routing';
import { BodyReader, fieldLines, HeadReader, parseLooseHead, type ResponseHead } from '@trireme/http1';
import { buffers } from '../buffers.ts';
import type { Deadlines, Limited } from '../deadlines.ts';
import { limits } from '../limits.ts';
import { SocketWriter } from '../socket-writer.ts';
import type { BackendFailure, BackendListener, BackendRequest, BackendStream } from './backend-stream.ts';

/** All sockets read into this buffer. Otherwise Node.js would allocate 64 KiB for each read. */
const received = Buffer.allocUnsafeSlow(64 * 1024);

export interface Http1ConnectionOwner {
  readonly deadlines: Deadlines;
  /** Undefined: no TLS. */
  readonly tls: ConnectionOptions | undefined;
  /** The connection can take another request. */
  onIdle(connection: Http1BackendConnection): void;
  onClose(connection: Http1BackendConnection): void;
}

/** A connection to an endpoint, which serves one request after the other. */
export class Http1BackendConnection implements BackendStream, Limited {
  deadlineMs = performance.now() + limits.connectMs;
  /** The start of the current idle time. */
  idleSinceMs = 0;
  readonly #socket: Socket;
  readonly #owner: Http1ConnectionOwner;
  readonly #writer: SocketWriter;
  readonly #heads = new HeadReader(buffers, { maxBytes: limits.headBytes, allowsBareLf: true });
  #isConnected = false;
  #listener: BackendListener | undefined;
  #request: BackendRequest | undefined;
  #head: ResponseHead | undefined;
  #body: BodyReader<Buffer> | undefined;
  #hasSentAll = false;
  /** The socket speaks another protocol, and its new owner reads it as a stream. */
  #isHandedOver = false;

  constructor(address: HttpEndpoint, owner: Http1ConnectionOwner) {
    this.#owner = owner;
    this.#socket = connectEndpoint(address, owner.tls, (chunk) => {
      if (this.#isHandedOver) return this.#socket.push(chunk);
      this.#read(chunk);
      return true;
    });
    this.#writer = new SocketWriter(this.#socket, () => this.#listener?.onEndpointRoom());
    this.#socket.on(owner.tls ? 'secureConnect' : 'connect', () => {
      this.#isConnected = true;
      this.#touch();
    });
    this.#socket.on('end', () => this.#ended());
    this.#socket.on('error', (error) => this.#fail(this.#isConnected ? 'broken' : 'refused', messageOf(error)));
    this.#socket.on('close', () => {
      this.#fail('broken', 'the connection was closed');
      owner.deadlines.delete(this);
      owner.onClose(this);
    });
    owner.deadlines.add(this);
  }

  start(request: BackendRequest, listener: BackendListener): void {
    this.#listener = listener;
    this.#request = request;
    this.#hasSentAll = request.body === 'none';
    if (this.#isConnected) this.#touch();
    else if (request.timeouts?.connectMs) this.deadlineMs = performance.now() + request.timeouts.connectMs;
    const { method, target, fields, body, upgrade } = request;
    const framing = body === 'chunked' ? 'transfer-encoding: chunked\r\n' : '';
    const switching = upgrade === undefined ? '' : `connection: upgrade\r\nupgrade: ${upgrade}\r\n`;
    this.#writer.write(`${method} ${target} HTTP/1.1\r\n${fieldLines(fields)}${framing}${switching}\r\n`);
  }

  write(bytes: Buffer): boolean {
    this.#touch();
    if (this.#request?.body !== 'chunked') return this.#writer.write(bytes);
    this.#writer.write(`${bytes.length.toString(16)}\r\n`);
    this.#writer.write(bytes);
    return this.#writer.write('\r\n');
  }

  end(): void {
    if (this.#request?.body === 'chunked') this.#writer.write('0\r\n\r\n');
    this.#hasSentAll = true;
    if (this.deadlineMs !== Number.POSITIVE_INFINITY) this.#touch();
  }

  pause(): void {
    this.#socket.pause();
    this.deadlineMs = Number.POSITIVE_INFINITY;
  }

  resume(): void {
    this.#socket.resume();
    this.#touch();
  }

  cancel(): void {
    this.#listener = undefined;
    this.#socket.destroy();
  }

  expire(): void {
    if (this.#listener) this.#fail(this.#isConnected ? 'timeout' : 'refused', 'the endpoint did not answer in time');
    else this.#socket.destroy();
  }

  #touch(): void {
    if (!this.#isConnected) return;
    const timeouts = this.#request?.timeouts;
    const silenceMs = this.#hasSentAll ? timeouts?.readSilenceMs : timeouts?.sendSilenceMs;
    this.deadlineMs = performance.now() + (silenceMs ?? limits.backendSilenceMs);
  }

  #read(chunk: Buffer): void {
    this.#touch();
    let rest: Buffer | undefined = chunk;
    try {
      while (rest && rest.length > 0) {
        if (!this.#listener || !this.#request) throw new Error('the endpoint sent data without a request');
        rest = this.#body ? this.#readBody(this.#body, rest) : this.#readHead(rest);
      }
    } catch (error) {
      this.#fail('malformed', messageOf(error));
    }
  }

  #readHead(chunk: Buffer): Buffer | undefined {
    const found = this.#heads.read(chunk);
    if (!found) return undefined;
    const { method = '', upgrade } = this.#request ?? {};
    const head = parseLooseHead(found.text, method, 'nginx');
    if (head.status === 101) {
      if (upgrade === undefined) throw new Error('the endpoint switched to another protocol unasked');
      this.#handOver(head, found.rest);
      return undefined;
    }
    // Informational answers are not passed on.
    if (head.status < 200) return found.rest;
    // A line end inside a value could have ended this head early, and the rest would become the answer to another client.
    this.#head = found.hasBareLf ? { ...head, keepsAlive: false } : head;
    const { framing } = head;
    if (framing.type !== 'none')
      this.#body = new BodyReader(buffers, framing, (bytes) => this.#listener?.onAnswerBody(bytes));
    this.#listener?.onAnswer(head);
    if (framing.type === 'none') this.#complete();
    return found.rest;
  }

  #readBody(body: BodyReader<Buffer>, chunk: Buffer): Buffer | undefined {
    const rest = body.read(chunk);
    if (rest) this.#complete();
    return rest;
  }

  #ended(): void {
    if (this.#head?.framing.type === 'close') this.#complete();
    else this.#fail('broken', 'the endpoint closed the connection');
    this.#socket.destroy();
  }

  #complete(): void {
    const listener = this.#listener;
    const canServeAgain = this.#head?.keepsAlive === true && this.#hasSentAll;
    this.#listener = undefined;
    this.#request = undefined;
    this.#head = undefined;
    this.#body = undefined;
    if (canServeAgain) {
      // A slow client may have paused the last part of the answer.
      if (this.#socket.isPaused()) this.#socket.resume();
      this.idleSinceMs = performance.now();
      this.deadlineMs = this.idleSinceMs + limits.idleBackendMs;
      this.#owner.onIdle(this);
    } else this.#socket.destroy();
    listener?.onAnswerEnd();
  }

  #handOver(head: ResponseHead, first: Buffer): void {
    const listener = this.#listener;
    this.#listener = undefined;
    this.#owner.deadlines.delete(this);
    this.#owner.onClose(this);
    this.#isHandedOver = true;
    this.#writer.flush();
    this.#socket.removeAllListeners();
    listener?.onUpgrade(head, this.#socket, first);
  }

  #fail(type: BackendFailure['type'], message: string): void {
    const listener = this.#listener;
    this.#listener = undefined;
    this.#socket.destroy();
    this.#owner.onClose(this);
    listener?.onFailure({ type, message });
  }
}

/**
 * Opens a connection that passes its data to `onData` and emits no 'data' events. `onData` gets a copy, which it may
 * keep. If it returns false, the socket stops reading until `resume` or `read`.
 */
function connectEndpoint(
  { address, port, source }: HttpEndpoint,
  tls: ConnectionOptions | undefined,
  onData: (bytes: Buffer) => boolean,
): Socket {
  const callback = (length: number): boolean => {
    const bytes = Buffer.allocUnsafe(length);
    received.copy(bytes, 0, 0, length);
    return onData(bytes);
  };
  const options = {
    host: address,
    port,
    ...(source && { localAddress: source }),
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: 30_000,
    onread: { buffer: received, callback },
  };
  return tls ? connectTls({ ...options, ...tls }).setNoDelay(true) : connect(options);
}
