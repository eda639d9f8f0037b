import { ConnectionError, errorCodes } from './errors.ts';
import {
  type FrameHeader,
  flags,
  frameHeaderBytes,
  frameTypes,
  initialWindowBytes,
  largestWindowBytes,
  maxFrameBytes,
  writeFrameHeader,
} from './frames.ts';
import { emptyTable, type HeaderBlock } from './hpack/header-encoder.ts';

/** Buffers for a Lease, for a usual object, for the events that a watch has collected, and for `maxPieceBytes`. */
const pools = [
  { sizeBytes: 2 * 1024, most: 1024 },
  { sizeBytes: 16 * 1024, most: 128 },
  { sizeBytes: 96 * 1024, most: 64 },
  { sizeBytes: 288 * 1024, most: 16 },
].map((pool) => ({ ...pool, free: [] as Buffer[] }));

/** The destination of sent bytes. */
export interface Wire {
  /**
   * Returns false if its buffer is full. It must call `drained` when there is room again, and `release` when it no longer refers
   * to the bytes: they are overwritten then.
   */
  write(bytes: Buffer, release: () => void): boolean;
  /** Calls back at the end of the current turn of the event loop. */
  soon(callback: () => void): void;
}

/** A stream that waits for its turn to send. */
export interface WaitingSender {
  /** True if the stream has data, and its own window allows to send it. */
  readonly isReady: boolean;
  /** Sends one frame. */
  step(): void;
}

/** The maximum size of one write. */
const maxPieceBytes = 256 * 1024;

/**
 * Sends all frames of a connection, with one write for each turn of the event loop. Answers beyond the peer's flow control window
 * wait. They are then sent in turn, one frame each, so that a large answer does not delay small ones.
 */
export class Outbox {
  /** The peer's flow control window for the connection. */
  window = initialWindowBytes;
  /** The peer's initial window for new streams. */
  streamWindow = initialWindowBytes;
  /** The size of waiting answers. */
  heldBytes = 0;
  readonly #wire: Wire;
  readonly #waiting = new Set<WaitingSender>();
  /** Streams that wait for the connection's window to grow. */
  readonly #starved = new Set<WaitingSender>();
  /** The frames of the next write. Undefined if there are none. */
  #buffer: Buffer | undefined;
  #size = 0;
  #isBlocked = false;
  #isScheduled = false;
  #isTableDue = true;
  #isClosed = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  /** True if bodies must wait because the wire is full or has enough data. */
  get #isBusy(): boolean {
    return this.#isBlocked || this.#isClosed || this.#size >= maxPieceBytes;
  }

  /** The number of bytes that were not passed to the wire yet. */
  get unsentBytes(): number {
    return this.#size;
  }

  push(frame: Buffer): void {
    if (this.#isClosed) return;
    this.#reserve(frame.length).set(frame, this.#size);
    this.#size += frame.length;
  }

  pushHeaders(stream: number, block: HeaderBlock, endsStream: boolean): void {
    const whole = this.#isTableDue ? Buffer.concat([emptyTable, block]) : block;
    this.#isTableDue = false;
    const end = endsStream ? flags.endStream : 0;
    let at = 0;
    do {
      const part = whole.subarray(at, at + maxFrameBytes);
      const type = at === 0 ? frameTypes.headers : frameTypes.continuation;
      at += part.length;
      const bits = (type === frameTypes.headers ? end : 0) | (at === whole.length ? flags.endHeaders : 0);
      this.#pushFrame({ length: part.length, type, flags: bits, stream }, part);
    } while (at < whole.length);
  }

  /** Adds a DATA frame, which counts against the window. */
  pushData(stream: number, part: Buffer | undefined, endsStream: boolean): void {
    const length = part?.length ?? 0;
    this.#pushFrame({ length, type: frameTypes.data, flags: endsStream ? flags.endStream : 0, stream }, part);
    this.window -= length;
  }

  /** Announces the size of the dynamic table in the next header block, after the peer has changed the maximum. */
  announceTable(): void {
    this.#isTableDue = true;
  }

  /** Sends as much as possible now. The sender waits with the rest. */
  want(sender: WaitingSender): void {
    // Most answers and events are one frame, and need no place in the queue.
    if (this.#waiting.size === 0 && !this.#isBusy) {
      sender.step();
      if (!sender.isReady) return;
    }
    this.#waiting.add(sender);
    this.#pump();
  }

  leave(sender: WaitingSender): void {
    this.#waiting.delete(sender);
    this.#starved.delete(sender);
  }

  grow(bytes: number): void {
    this.window = grownWindow(this.window, bytes);
    for (const sender of this.#starved) this.#waiting.add(sender);
    this.#starved.clear();
    this.#pump();
  }

  #pump(): void {
    // A sender with more data goes to the end of the queue.
    for (const sender of this.#waiting) {
      if (this.#isBusy) return;
      this.#waiting.delete(sender);
      sender.step();
      if (!sender.isReady) continue;
      if (this.window > 0) this.#waiting.add(sender);
      else this.#starved.add(sender);
    }
  }

  readonly flush = (): void => {
    this.#isScheduled = false;
    while (this.#size > 0 && !this.#isBlocked) {
      this.#write();
      this.#pump();
    }
  };

  /** Writes all remaining bytes, even if the wire is full. Nothing may be sent after it. */
  finish(): void {
    if (this.#size > 0) this.#write();
  }

  #pushFrame(header: FrameHeader, payload: Buffer | undefined): void {
    if (this.#isClosed) return;
    const buffer = this.#reserve(frameHeaderBytes + header.length);
    const at = writeFrameHeader(buffer, this.#size, header);
    if (payload) buffer.set(payload, at);
    this.#size = at + header.length;
  }

  /** Returns the buffer, with room for so many more bytes. They will be sent at the end of this turn of the event loop. */
  #reserve(sizeBytes: number): Buffer {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      this.#wire.soon(this.flush);
    }
    const before = this.#buffer;
    const needed = this.#size + sizeBytes;
    if (before && needed <= before.length) return before;
    const buffer = takeBuffer(needed);
    if (before) {
      before.copy(buffer, 0, 0, this.#size);
      returnBuffer(before);
    }
    this.#buffer = buffer;
    return buffer;
  }

  #write(): void {
    const buffer = this.#buffer as Buffer;
    const bytes = buffer.subarray(0, this.#size);
    this.#buffer = undefined;
    this.#size = 0;
    this.#isBlocked = !this.#wire.write(bytes, () => returnBuffer(buffer));
  }

  drained(): void {
    this.#isBlocked = false;
    this.#pump();
    this.flush();
  }

  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
    this.#starved.clear();
    this.#buffer = undefined;
    this.#size = 0;
  }
}

export function grownWindow(window: number, bytes: number): number {
  if (window + bytes > largestWindowBytes)
    throw new ConnectionError(errorCodes.flowControlError, 'a window is larger than a window may be');
  return window + bytes;
}

/** Returns a buffer of at least `sizeBytes`. Buffers are used again, because many new ones make V8 collect the whole heap. */
function takeBuffer(sizeBytes: number): Buffer {
  const pool = pools.find((each) => sizeBytes <= each.sizeBytes);
  return pool?.free.pop() ?? Buffer.allocUnsafeSlow(pool?.sizeBytes ?? sizeBytes * 2);
}

/** Must be called at most once, and only when nothing refers to the buffer. */
function returnBuffer(buffer: Buffer): void {
  const pool = pools.find((each) => buffer.length === each.sizeBytes);
  if (pool && pool.free.length < pool.most) pool.free.push(buffer);
}
