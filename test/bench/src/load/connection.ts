import { connect as connectPlain, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import {
  flags,
  frameHeaderBytes,
  frameOf,
  frameTypes,
  HeaderDecoder,
  initialWindowBytes,
  largestWindowBytes,
  maxFrameBytes,
  preface,
  settingIds,
  settingsFrame,
  windowUpdateFrame,
} from '@trireme/http2/wire';
import { createMessageReader, type MessageReader } from './message-reader.ts';
import { type Template, writeTemplate } from './template.ts';

/** One call. Its callbacks may start further calls, which are sent after all received data is read. */
export interface Call {
  readonly template: Template;
  /** A plain HTTP request: `onMessage` receives each part of the body, and `onEnd` the HTTP status. */
  readonly isPlain?: boolean;
  /** Changes the message before it is sent. Its copy begins at `messageAt` in `out`. */
  fill(out: Buffer, messageAt: number, nowMs: number): void;
  /** For a plain request: the headers of the answer have arrived. */
  onHeaders?(status: number, retryAfter: string | undefined): void;
  /** Receives a message in `bytes` from `start` to `end`, valid until this returns. */
  onMessage(bytes: Buffer, start: number, end: number, nowMs: number): void;
  /** Called at the end of the call, with its gRPC status. For a plain request, a status below 100 is a failed connection. */
  onEnd(status: number, message: string, nowMs: number): void;
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** PEM. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
}

/** gRPC status codes for errors of the connection. */
const unavailable = 14;
const unknown = 2;
/** Bytes that are read before a window update is sent. */
const acknowledgeBytes = 8 << 20;
const maxHeaderListBytes = 1 << 20;

/**
 * An HTTP/2 connection for load tests. It makes gRPC calls, reads only what a measurement needs, and sends all calls of
 * one turn in one write. It uses no header compression state in either direction.
 */
export class Connection {
  readonly #socket: Socket;
  readonly #now: () => number;
  readonly #calls = new Map<number, MessageReader>();
  readonly #waiting: Call[] = [];
  #nextStream = 1;
  #sendWindow = initialWindowBytes;
  #streamWindow = initialWindowBytes;
  #unacknowledged = 0;
  #rest: Buffer | undefined;
  /** The last successful trailer, since the next one is usually equal. */
  #goodTrailer: Buffer | undefined;
  #block: Buffer[] = [];
  #blockEndsStream = false;
  #nowMs = 0;
  #isDraining = false;
  #closed: string | undefined;
  /** The server's limit of concurrent calls. */
  maxStreams = largestWindowBytes;

  constructor(socket: Socket, now: () => number) {
    this.#socket = socket;
    this.#now = now;
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    socket.on('error', (error) => this.#end(error.message));
    socket.on('close', () => this.#end('the connection was closed'));
    socket.write(
      Buffer.concat([
        preface,
        settingsFrame([
          [settingIds.headerTableSize, 0],
          [settingIds.enablePush, 0],
          [settingIds.initialWindowSize, largestWindowBytes],
        ]),
        windowUpdateFrame(0, largestWindowBytes - initialWindowBytes),
      ]),
    );
  }

  get isOpen(): boolean {
    return this.#closed === undefined && !this.#isDraining;
  }

  get openCalls(): number {
    return this.#calls.size + this.#waiting.length;
  }

  /** Queues a call. It is sent by `flush`, or after received data is read. */
  start(call: Call): void {
    this.#waiting.push(call);
  }

  /** Sends queued calls as far as the server's window allows. */
  flush(): void {
    if (this.#waiting.length === 0) return;
    const nowMs = this.#now();
    if (this.#closed !== undefined) {
      for (const call of this.#waiting.splice(0)) call.onEnd(unavailable, this.#closed, nowMs);
      return;
    }
    let count = 0;
    let size = 0;
    for (const { template } of this.#waiting) {
      if (template.windowBytes > this.#sendWindow) break;
      if (template.windowBytes > this.#streamWindow) throw new Error('send a call: it is larger than a stream may be');
      this.#sendWindow -= template.windowBytes;
      size += template.bytes.length;
      count += 1;
    }
    if (count === 0) return;
    const out = Buffer.allocUnsafe(size);
    let at = 0;
    let written = 0;
    for (const call of this.#waiting.splice(0, count)) {
      const stream = this.#nextStream;
      this.#nextStream += 2;
      call.fill(out, writeTemplate(call.template, out, at, stream), nowMs);
      this.#calls.set(stream, createMessageReader(call));
      // As Go's client does, sends the headers of a request before its body.
      if (call.isPlain && call.template.dataAt > 0) {
        this.#socket.write(out.subarray(written, at + call.template.dataAt));
        written = at + call.template.dataAt;
      }
      at += call.template.bytes.length;
    }
    this.#socket.write(out.subarray(written));
  }

  close(): void {
    this.#end('the load is over');
    this.#socket.destroy();
  }

  #read(chunk: Buffer): void {
    this.#nowMs = this.#now();
    const bytes = this.#rest ? Buffer.concat([this.#rest, chunk]) : chunk;
    let at = 0;
    while (bytes.length - at >= frameHeaderBytes) {
      const length = ((bytes[at] as number) << 16) | ((bytes[at + 1] as number) << 8) | (bytes[at + 2] as number);
      const start = at + frameHeaderBytes;
      const end = start + length;
      if (end > bytes.length) break;
      this.#frame(bytes[at + 3] as number, bytes[at + 4] as number, bytes.readUInt32BE(at + 5), bytes, start, end);
      at = end;
    }
    this.#rest = at < bytes.length ? bytes.subarray(at) : undefined;
    this.flush();
  }

  #frame(type: number, bits: number, stream: number, bytes: Buffer, start: number, end: number): void {
    if (type === frameTypes.data) this.#data(bits, stream, bytes, start, end);
    else if (type === frameTypes.headers) this.#headers(bits, stream, bytes, start, end);
    else if (type === frameTypes.windowUpdate) {
      if (stream === 0) this.#sendWindow += bytes.readUInt32BE(start);
    } else if (type === frameTypes.continuation) {
      this.#block.push(Buffer.from(bytes.subarray(start, end)));
      if (bits & flags.endHeaders) this.#wholeBlock(stream);
    } else if (type === frameTypes.settings) {
      if (!(bits & flags.ack)) this.#settings(bytes, start, end);
    } else if (type === frameTypes.ping) {
      if (!(bits & flags.ack)) this.#socket.write(frameOf(frameTypes.ping, flags.ack, 0, bytes.subarray(start, end)));
    } else if (type === frameTypes.reset) {
      this.#endCall(stream, unavailable, `the server reset the call with code ${bytes.readUInt32BE(start)}`);
    } else if (type === frameTypes.goAway) {
      this.#goAway(bytes.readUInt32BE(start), bytes.readUInt32BE(start + 4), bytes.toString('latin1', start + 8, end));
    }
  }

  /** Without an error, the server finishes the calls up to `last` and then closes the connection. */
  #goAway(last: number, code: number, said: string): void {
    const reason = `the server ended the connection with code ${code} ${said}`;
    this.#isDraining = true;
    if (code !== 0) this.#end(reason);
    for (const stream of [...this.#calls.keys()]) if (stream > last) this.#endCall(stream, unavailable, reason);
  }

  #settings(bytes: Buffer, start: number, end: number): void {
    for (let at = start; at + 6 <= end; at += 6) {
      const value = bytes.readUInt32BE(at + 2);
      const id = bytes.readUInt16BE(at);
      if (id === settingIds.initialWindowSize) this.#streamWindow = value;
      else if (id === settingIds.maxConcurrentStreams) this.maxStreams = value;
      else if (id === settingIds.maxFrameSize && value < maxFrameBytes) this.#end('the server takes no whole frames');
    }
    this.#socket.write(frameOf(frameTypes.settings, flags.ack, 0, new Uint8Array()));
  }

  #data(bits: number, stream: number, bytes: Buffer, start: number, end: number): void {
    this.#unacknowledged += end - start;
    if (this.#unacknowledged >= acknowledgeBytes) {
      this.#socket.write(windowUpdateFrame(0, this.#unacknowledged));
      this.#unacknowledged = 0;
    }
    const padded = (bits & flags.padded) !== 0;
    const from = padded ? start + 1 : start;
    const to = padded ? end - (bytes[start] as number) : end;
    const reader = this.#calls.get(stream);
    reader?.push(bytes, from, to, this.#nowMs);
    if (!(bits & flags.endStream)) return;
    if (reader?.call.isPlain) this.#endCall(stream, reader.httpStatus, '');
    else this.#endCall(stream, unknown, 'the server ended the call without a status');
  }

  #headers(bits: number, stream: number, bytes: Buffer, start: number, end: number): void {
    const ends = (bits & flags.endStream) !== 0;
    const whole = (bits & flags.endHeaders) !== 0;
    const good = this.#goodTrailer;
    if (ends && whole && good && bytes.compare(good, 0, good.length, start, end) === 0) {
      this.#endCall(stream, 0, '');
      return;
    }
    const reader = this.#calls.get(stream);
    if (reader?.call.isPlain && whole) {
      const { status, retryAfter } = readHeaders(bytes.subarray(start, end));
      reader.httpStatus = status;
      reader.call.onHeaders?.(status, retryAfter);
      if (ends) this.#endCall(stream, reader.httpStatus, '');
      return;
    }
    // Headers that do not end the stream only start an answer, and need no state.
    if (!ends && whole) return;
    const from = start + (bits & flags.padded ? 1 : 0) + (bits & flags.priority ? 5 : 0);
    const to = bits & flags.padded ? end - (bytes[start] as number) : end;
    this.#block = [Buffer.from(bytes.subarray(from, to))];
    this.#blockEndsStream = ends;
    if (whole) this.#wholeBlock(stream);
  }

  #wholeBlock(stream: number): void {
    const block = Buffer.concat(this.#block);
    if (!this.#blockEndsStream) return;
    // The server may keep no header table, so each answer's headers are independent.
    const { fields } = new HeaderDecoder(maxHeaderListBytes, 0).decode(block);
    const headers = new Map(fields.map(({ name, value }) => [name, value]));
    const status = headers.get('grpc-status');
    const http = headers.get(':status');
    if (status === '0' && http === undefined) this.#goodTrailer = block;
    const message = percentDecoded(headers.get('grpc-message') ?? '');
    if (status === '0') this.#endCall(stream, 0, '');
    else if (status === undefined) this.#endCall(stream, unknown, `the server answered with HTTP status ${http}`);
    else this.#endCall(stream, Number(status), message);
  }

  #endCall(stream: number, status: number, message: string): void {
    const reader = this.#calls.get(stream);
    if (!reader) return;
    this.#calls.delete(stream);
    reader.call.onEnd(status, message, this.#nowMs);
  }

  #end(reason: string): void {
    if (this.#closed !== undefined) return;
    this.#closed = reason;
    this.#socket.destroy();
    this.#nowMs = this.#now();
    for (const stream of [...this.#calls.keys()]) this.#endCall(stream, unavailable, reason);
    this.flush();
  }
}

/** 200 is an entry of the static table, so most answers need no decoding. */
function readHeaders(block: Buffer): { readonly status: number; readonly retryAfter?: string | undefined } {
  if (block[0] === 0x88) return { status: 200 };
  const { fields } = new HeaderDecoder(maxHeaderListBytes, 0).decode(block);
  const read = (header: string) => fields.find(({ name }) => name === header)?.value;
  return { status: Number(read(':status')), retryAfter: read('retry-after') };
}

/** Decodes a percent-encoded gRPC status message. Invalid encodings are returned unchanged. */
function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Connects; with TLS, ALPN selects HTTP/2. */
export function connectGrpc(endpoint: Endpoint, now: () => number, timeoutMs = 10_000): Promise<Connection> {
  const { host, port, tls } = endpoint;
  return new Promise((resolve, reject) => {
    const socket: Socket = tls
      ? connectTls({ host, port, ...tls, ALPNProtocols: ['h2'], minVersion: 'TLSv1.2' })
      : connectPlain({ host, port });
    const fail = (reason: string): void => {
      socket.destroy();
      reject(new Error(`connect to ${host}:${port}: ${reason}`));
    };
    socket.setTimeout(timeoutMs, () => fail(`no answer in ${timeoutMs} ms`));
    socket.once('error', (error) => fail(error.message));
    socket.once(tls ? 'secureConnect' : 'connect', () => {
      socket.setTimeout(0);
      socket.removeAllListeners('error');
      socket.setNoDelay(true);
      resolve(new Connection(socket, now));
    });
  });
}
