import { ConnectionError, type ErrorCode, errorCodes, needs, protocolError, sizeError } from './errors.ts';
import { type Frame, FrameReader } from './frame-reader.ts';
import {
  flags,
  frameOf,
  frameTypes,
  goAwayFrame,
  largestWindowBytes,
  maxFrameBytes,
  preface,
  settingIds,
  settingsAck,
  settingsFrame,
} from './frames.ts';
import { HeaderBlocks, needsOtherParent } from './header-blocks.ts';
import type { ConnectionOptions } from './options.ts';
import { Outbox, type Wire } from './outbox.ts';
import { RequestTable } from './request-table.ts';
import type { Http2Request, RequestListener } from './server-stream.ts';

/** The settings of the peer that affect this server. It sends small frames, uses no dynamic table and does not push. */
interface PeerSettings {
  readonly streamWindowBytes: number | undefined;
  readonly setsTable: boolean;
}

const largestFrameBytes = 2 ** 24 - 1;

/** Limits events to a rate, and allows a burst. */
class TokenBucket {
  readonly #burst: number;
  readonly #perSecond: number;
  #tokens: number;
  #lastMs = 0;

  constructor(burst: number, perSecond: number) {
    this.#burst = burst;
    this.#perSecond = perSecond;
    this.#tokens = burst;
  }

  /** Takes a token; false if there is none. */
  take(nowMs: number): boolean {
    this.#tokens = Math.min(this.#burst, this.#tokens + ((nowMs - this.#lastMs) / 1_000) * this.#perSecond);
    this.#lastMs = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }
}

export interface ConnectionEvents extends Wire {
  /** A monotonic clock. */
  nowMs(): number;
  /** Called for each request, before its body. */
  onRequest(request: Http2Request): RequestListener;
  /** Called for the first settings of the peer. */
  onSettings(): void;
  onPing(): void;
  onPong(): void;
  /** Called each time that the last open request has ended. */
  onIdle?(): void;
  /** Called when the last bytes were written and the connection must be closed. After it, only `lost` has an effect. */
  end(hasFailed: boolean): void;
}

/** The limit for cancelled requests. A client that stops can cancel a thousand watches at once. */
const resets = { burst: 20_000, perSecond: 1_000 };
/** The limit for frames without effect: empty ones, and those for closed streams. */
const idle = { burst: 10_000, perSecond: 1_000 };
/** The limit for unsent answers to pings and settings, if the peer does not read them. */
const maxUnsentBytes = 1024 * 1024;

/**
 * The server side of an HTTP/2 connection (RFC 9113), without a socket or a clock. It receives bytes and returns bytes to write.
 * A protocol error closes the connection with a reason for the peer.
 */
export class ServerConnection {
  readonly #events: ConnectionEvents;
  readonly #outbox: Outbox;
  readonly #requests: RequestTable;
  readonly #reader = new FrameReader((frame) => this.#frame(frame));
  readonly #blocks: HeaderBlocks;
  readonly #resets = new TokenBucket(resets.burst, resets.perSecond);
  readonly #idle = new TokenBucket(idle.burst, idle.perSecond);
  #prefaceLeft = preface;
  #hasSettings = false;
  #isDraining = false;
  #isOver = false;

  constructor(options: ConnectionOptions, events: ConnectionEvents) {
    this.#events = events;
    this.#outbox = new Outbox(events);
    this.#blocks = new HeaderBlocks(options.maxHeaderListBytes);
    this.#requests = new RequestTable({
      options,
      outbox: this.#outbox,
      onRequest: (request) => events.onRequest(request),
      nowMs: () => events.nowMs(),
      onEmpty: () => {
        events.onIdle?.();
        this.#endIfDrained();
      },
      bear: () => this.#bear(),
    });
    this.#outbox.push(
      settingsFrame([
        [settingIds.maxConcurrentStreams, options.maxConcurrentStreams],
        [settingIds.initialWindowSize, options.streamWindowBytes],
        [settingIds.maxHeaderListSize, options.maxHeaderListBytes],
      ]),
    );
    this.#requests.openWindow();
  }

  get openRequests(): number {
    return this.#requests.size;
  }

  /** Processes received bytes. */
  read(chunk: Buffer): void {
    if (this.#isOver) return;
    try {
      const rest = this.#prefaceLeft.length > 0 ? this.#readPreface(chunk) : chunk;
      if (rest.length > 0) this.#reader.read(rest);
      if (this.#outbox.unsentBytes > maxUnsentBytes)
        throw new ConnectionError(errorCodes.enhanceYourCalm, 'answers are not taken');
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.goAway(error.code, error.message);
    }
    this.#outbox.flush();
  }

  /** Must be called when there is room again after `write` returned false. */
  drained(): void {
    if (!this.#isOver) this.#outbox.drained();
  }

  /** Accepts no new requests, and closes when the open ones are answered. */
  drain(): void {
    if (this.#isDraining || this.#isOver) return;
    this.#isDraining = true;
    this.#requests.close();
    this.#outbox.push(goAwayFrame(this.#requests.last, errorCodes.noError, ''));
    this.#endIfDrained();
  }

  ping(): void {
    if (!this.#isOver) this.#outbox.push(frameOf(frameTypes.ping, 0, 0, Buffer.alloc(8)));
  }

  /** Closes the connection immediately, with a reason for the peer. */
  goAway(code: ErrorCode, message: string): void {
    if (this.#isOver) return;
    this.#outbox.push(goAwayFrame(this.#requests.last, code, message));
    this.#end(true);
  }

  /** Must be called when the socket has closed. */
  lost(): void {
    this.#isOver = true;
    this.#outbox.close();
    this.#requests.lost();
  }

  #endIfDrained(): void {
    if (!this.#isDraining || this.#isOver || this.#requests.size > 0) return;
    // Close at the end of the turn: the answer to the current frame may not be written yet.
    this.#events.soon(() => {
      if (!this.#isOver) this.#end(false);
    });
  }

  #end(hasFailed: boolean): void {
    this.#isOver = true;
    this.#outbox.finish();
    this.#events.end(hasFailed);
  }

  #readPreface(chunk: Buffer): Buffer {
    const size = Math.min(chunk.length, this.#prefaceLeft.length);
    if (chunk.compare(this.#prefaceLeft, 0, size, 0, size) !== 0) throw protocolError('this is not HTTP/2');
    this.#prefaceLeft = this.#prefaceLeft.subarray(size);
    return chunk.subarray(size);
  }

  #frame(frame: Frame): void {
    if (this.#isOver) return;
    const { type, stream, payload } = frame;
    needs(this.#hasSettings || type === frameTypes.settings, 'the first frame has to be SETTINGS');
    needs(!this.#blocks.isOpen || type === frameTypes.continuation, 'a block of headers was not ended');
    switch (type) {
      case frameTypes.data:
        this.#requests.data(frame);
        break;
      case frameTypes.headers:
      case frameTypes.continuation:
        this.#headers(frame);
        break;
      case frameTypes.windowUpdate:
        this.#requests.windowUpdate(frame);
        break;
      case frameTypes.reset:
        if (!this.#resets.take(this.#events.nowMs()))
          throw new ConnectionError(errorCodes.enhanceYourCalm, 'too many requests were cancelled');
        this.#requests.cancelled(frame);
        break;
      case frameTypes.settings:
        this.#settings(frame);
        break;
      case frameTypes.ping:
        this.#ping(frame);
        break;
      case frameTypes.goAway:
        needs(stream === 0, 'GOAWAY is not of a stream');
        break;
      case frameTypes.priority:
        needs(stream !== 0, 'PRIORITY is of a stream');
        if (payload.length !== 5) throw sizeError('PRIORITY');
        needsOtherParent(stream, payload);
        this.#bear();
        break;
      case frameTypes.pushPromise:
        throw protocolError('a client cannot push');
      default:
        // Unknown frame types are ignored.
        this.#bear();
    }
  }

  #headers(frame: Frame): void {
    const isFirst = frame.type === frameTypes.headers;
    if (!isFirst && frame.payload.length === 0) this.#bear();
    const received = isFirst ? this.#blocks.headers(frame) : this.#blocks.continuation(frame);
    if (received) this.#requests.headers(received);
  }

  #settings({ stream, flags: bits, payload }: Frame): void {
    needs(stream === 0, 'SETTINGS are not of a stream');
    if (bits & flags.ack) {
      if (payload.length > 0) throw sizeError('SETTINGS');
      return;
    }
    const { streamWindowBytes, setsTable } = readSettings(payload);
    // The acknowledgement must precede frames that the new settings allow.
    this.#outbox.push(settingsAck);
    if (setsTable) this.#outbox.announceTable();
    if (streamWindowBytes !== undefined) this.#requests.resize(streamWindowBytes);
    if (this.#hasSettings) return;
    this.#hasSettings = true;
    this.#events.onSettings();
  }

  #ping({ stream, flags: bits, payload }: Frame): void {
    needs(stream === 0, 'PING is not of a stream');
    if (payload.length !== 8) throw sizeError('PING');
    if (bits & flags.ack) {
      this.#events.onPong();
      return;
    }
    this.#outbox.push(frameOf(frameTypes.ping, flags.ack, 0, payload));
    this.#events.onPing();
  }

  /** Counts a frame without effect, and closes the connection if there are too many. */
  #bear(): void {
    if (!this.#idle.take(this.#events.nowMs()))
      throw new ConnectionError(errorCodes.enhanceYourCalm, 'too many frames that ask for nothing');
  }
}

/** Throws a `ConnectionError` for invalid values (RFC 9113, 6.5.2). */
function readSettings(payload: Buffer): PeerSettings {
  if (payload.length % 6 !== 0) throw new ConnectionError(errorCodes.frameSizeError, 'a setting is cut off');
  let streamWindowBytes: number | undefined;
  let setsTable = false;
  for (let at = 0; at < payload.length; at += 6) {
    const id = payload.readUInt16BE(at);
    const value = payload.readUInt32BE(at + 2);
    if (id === settingIds.headerTableSize) setsTable = true;
    else if (id === settingIds.enablePush && value > 1) throw invalid('SETTINGS_ENABLE_PUSH', value);
    else if (id === settingIds.maxFrameSize && (value < maxFrameBytes || value > largestFrameBytes))
      throw invalid('SETTINGS_MAX_FRAME_SIZE', value);
    else if (id === settingIds.initialWindowSize) {
      if (value > largestWindowBytes)
        throw new ConnectionError(errorCodes.flowControlError, `SETTINGS_INITIAL_WINDOW_SIZE cannot be ${value}`);
      streamWindowBytes = value;
    }
  }
  return { streamWindowBytes, setsTable };
}

function invalid(name: string, value: number): ConnectionError {
  return new ConnectionError(errorCodes.protocolError, `${name} cannot be ${value}`);
}
