import { PendingMap } from '@trireme/base';
import { type ErrorCode, errorCodes, needs, sizeError } from './errors.ts';
import type { Frame } from './frame-reader.ts';
import {
  flags,
  initialWindowBytes,
  largestWindowBytes,
  resetFrame,
  windowUpdateFrame,
  withoutPadding,
} from './frames.ts';
import type { ReceivedHeaders } from './header-blocks.ts';
import { encodeHeaders } from './hpack/header-encoder.ts';
import type { ConnectionOptions } from './options.ts';
import { grownWindow, type Outbox } from './outbox.ts';
import { ReceiveWindow } from './receive-window.ts';
import { AnnouncedLength, areTrailers, requestHead } from './request-head.ts';
import {
  type Http2Request,
  type RequestListener,
  type RequestRest,
  ServerStream,
  type StreamOwner,
} from './server-stream.ts';

export interface RequestTableDeps {
  readonly options: ConnectionOptions;
  readonly outbox: Outbox;
  readonly onRequest: (request: Http2Request) => RequestListener;
  readonly nowMs: () => number;
  /** Called when the last open request has ended. */
  readonly onEmpty: () => void;
  /** Counts a frame without effect, as a protection against floods. */
  readonly bear: () => void;
}

/** 'Request header fields too large'. */
const tooLargeHeaders = encodeHeaders([[':status', '431']]);

/** The open requests of a connection. Handles frames for them. */
export class RequestTable implements StreamOwner {
  readonly outbox: Outbox;
  readonly #deps: RequestTableDeps;
  readonly #window: ReceiveWindow;
  readonly #open = new PendingMap<number, ServerStream>();
  /** Answered streams whose requests go on, with the time until which their data is discarded. Oldest first. */
  readonly #dismissed = new Map<
    number,
    { readonly untilMs: number; readonly length: AnnouncedLength; window: number }
  >();
  #last = 0;
  /**
   * The id of the last stream that the peer opened, accepted or not. A peer can open streams until it receives GOAWAY.
   */
  #lastBegun = 0;
  /** The highest stream that this side has reset. The peer may still send on it and on lower ones, until it learns that. */
  #lastReset = 0;
  #isClosed = false;

  constructor(deps: RequestTableDeps) {
    this.#deps = deps;
    this.outbox = deps.outbox;
    const { connectionWindowBytes } = deps.options;
    this.#window = new ReceiveWindow(connectionWindowBytes, (bytes) => this.outbox.push(windowUpdateFrame(0, bytes)));
  }

  get size(): number {
    return this.#open.size;
  }

  /** The last stream that was accepted or refused. */
  get last(): number {
    return this.#last;
  }

  /** Enlarges the window of the connection, whose initial size is small and independent of the settings. */
  openWindow(): void {
    const { connectionWindowBytes } = this.#deps.options;
    if (connectionWindowBytes > initialWindowBytes)
      this.outbox.push(windowUpdateFrame(0, connectionWindowBytes - initialWindowBytes));
  }

  /** Accepts no more requests. The peer learns the last accepted one, and can retry later ones elsewhere. */
  close(): void {
    this.#isClosed = true;
  }

  /** Called when the connection is closed. */
  lost(): void {
    for (const stream of [...this.#open.values()]) stream.close();
  }

  headers(received: ReceivedHeaders): void {
    const { stream: id, endsStream, fields, tooLarge } = received;
    if (id > this.#lastBegun) {
      this.#begin(received);
      return;
    }
    const open = this.#open.get(id);
    const known = open ?? this.#dismissed.get(id);
    if (!known) {
      needs(this.#mayBeLate(id), 'HEADERS of a stream that is closed');
      this.#deps.bear();
    } else if (open?.hasEnded) open.reset(errorCodes.streamClosed);
    else if (!endsStream || tooLarge || !areTrailers(fields) || !known.length.take(0, true))
      this.#fail(id, errorCodes.protocolError);
    else if (open) open.receiveEnd();
    else this.#dismissed.delete(id);
  }

  /** True if the peer may not know yet that the stream is closed. */
  #mayBeLate(id: number): boolean {
    return id <= this.#lastReset || id > this.#last;
  }

  /** Resets a stream in any state. */
  #fail(id: number, code: ErrorCode): void {
    const open = this.#open.get(id);
    this.#dismissed.delete(id);
    if (open) open.reset(code);
    else this.reset(id, code);
  }

  data({ stream: id, flags: bits, payload }: Frame): void {
    needs(id !== 0 && id <= this.#lastBegun, 'DATA of a stream that was not opened');
    this.#window.take(payload.length);
    const endsStream = (bits & flags.endStream) !== 0;
    const body = withoutPadding(payload, bits);
    if (body.length === 0 && !endsStream) this.#deps.bear();
    const stream = this.#open.get(id);
    const known = stream ?? this.#dismissed.get(id);
    if (!known || stream?.hasEnded) {
      this.#window.release(payload.length);
      this.#deps.bear();
      if (stream || !this.#mayBeLate(id)) this.#fail(id, errorCodes.streamClosed);
    } else if (!known.length.take(body.length, endsStream)) {
      this.#window.release(payload.length);
      this.#fail(id, errorCodes.protocolError);
    } else if (stream) {
      stream.receive(body, payload.length);
      if (endsStream) stream.receiveEnd();
    } else this.#discard(id, payload.length, endsStream);
  }

  windowUpdate({ stream: id, payload }: Frame): void {
    if (payload.length !== 4) throw sizeError('WINDOW_UPDATE');
    const bytes = payload.readUInt32BE(0) & 0x7fff_ffff;
    if (id === 0) {
      needs(bytes > 0, 'WINDOW_UPDATE by nothing');
      this.outbox.grow(bytes);
      return;
    }
    needs(id <= this.#lastBegun, 'WINDOW_UPDATE of a stream that was not opened');
    const stream = this.#open.get(id);
    const dismissed = this.#dismissed.get(id);
    const window = stream?.sender.window ?? dismissed?.window;
    if (!stream) this.#deps.bear();
    if (window === undefined) return;
    if (bytes === 0) this.#fail(id, errorCodes.protocolError);
    else if (window + bytes > largestWindowBytes) this.#fail(id, errorCodes.flowControlError);
    else if (dismissed) dismissed.window += bytes;
    else stream?.sender.grow(bytes);
  }

  cancelled({ stream: id, payload }: Frame): void {
    needs(id !== 0 && id <= this.#lastBegun, 'RST_STREAM of a stream that was not opened');
    if (payload.length !== 4) throw sizeError('RST_STREAM');
    this.#dismissed.delete(id);
    this.#open.get(id)?.close();
  }

  /** Applies a new initial window of the peer, also to open streams. */
  resize(streamWindowBytes: number): void {
    const more = streamWindowBytes - this.outbox.streamWindow;
    this.outbox.streamWindow = streamWindowBytes;
    for (const { sender } of [...this.#open.values()]) {
      grownWindow(sender.window, more);
      sender.grow(more);
    }
  }

  release(bytes: number): void {
    this.#window.release(bytes);
  }

  reset(stream: number, code: ErrorCode): void {
    this.#lastReset = Math.max(this.#lastReset, stream);
    this.outbox.push(resetFrame(stream, code));
  }

  dismiss(stream: number, rest: RequestRest): void {
    const { discardMs, maxConcurrentStreams, streamWindowBytes } = this.#deps.options;
    if (!discardMs) {
      this.reset(stream, errorCodes.noError);
      return;
    }
    this.#dismissed.set(stream, { ...rest, untilMs: this.#deps.nowMs() + discardMs });
    // A paused stream has used up its window.
    this.outbox.push(windowUpdateFrame(stream, streamWindowBytes));
    const [oldest = stream] = this.#dismissed.keys();
    // The peer counts these streams against its limit, so they must leave room for new ones.
    if (this.#dismissed.size > maxConcurrentStreams / 4) this.#stopDiscarding(oldest);
  }

  #discard(stream: number, bytes: number, endsStream: boolean): void {
    this.#window.release(bytes);
    if (endsStream) this.#dismissed.delete(stream);
    else if (this.#deps.nowMs() > (this.#dismissed.get(stream)?.untilMs ?? 0)) this.#stopDiscarding(stream);
    else if (bytes > 0) this.outbox.push(windowUpdateFrame(stream, bytes));
  }

  #stopDiscarding(stream: number): void {
    this.#dismissed.delete(stream);
    this.reset(stream, errorCodes.noError);
  }

  forget(stream: number): void {
    this.#open.delete(stream);
    if (this.#open.size === 0) this.#deps.onEmpty();
  }

  #begin({ stream: id, endsStream, fields, tooLarge }: ReceivedHeaders): void {
    this.#lastBegun = id;
    if (this.#isClosed) return;
    this.#last = id;
    const { maxConcurrentStreams, maxHeldBytes, streamWindowBytes } = this.#deps.options;
    const head = tooLarge ? undefined : requestHead(fields);
    if (this.#open.size >= maxConcurrentStreams) this.reset(id, errorCodes.refusedStream);
    else if (this.outbox.heldBytes > maxHeldBytes) this.reset(id, errorCodes.enhanceYourCalm);
    else if (tooLarge) this.#answerTooLarge(id, endsStream);
    else if (!head || (endsStream && !new AnnouncedLength(head).take(0, true)))
      this.reset(id, errorCodes.protocolError);
    else {
      const window = new ReceiveWindow(streamWindowBytes, (bytes) => this.outbox.push(windowUpdateFrame(id, bytes)));
      const stream = new ServerStream(id, head, window, this);
      this.#open.set(id, stream);
      if (endsStream) stream.receiveEnd();
      stream.listen(this.#deps.onRequest(stream));
    }
  }

  #answerTooLarge(id: number, endsStream: boolean): void {
    this.outbox.pushHeaders(id, tooLargeHeaders, true);
    if (!endsStream) this.dismiss(id, { length: new AnnouncedLength(), window: this.outbox.streamWindow });
  }
}
