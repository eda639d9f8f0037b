import type { ErrorCode } from './errors.ts';
import type { HeaderBlock } from './hpack/header-encoder.ts';
import type { Outbox } from './outbox.ts';
import type { ReceiveWindow } from './receive-window.ts';
import type { RequestHead } from './request-head.ts';
import { AnnouncedLength } from './request-head.ts';
import { Sender } from './sender.ts';

/**
 * A request and the methods to answer it. They have no effect after the end of the answer, a reset or `onClose`.
 *
 * Ownership: the caller must not change bytes after `end`, nor after `write` until that returns true or `onRoom` is called. The
 * listener owns the bytes that it receives. They can be part of a larger buffer, so copy small parts that are kept for long.
 */
export interface Http2Request {
  readonly head: RequestHead;
  /** Sets the headers of the answer. They are sent with the first `write` or with `end`. */
  respond(head: HeaderBlock): void;
  /** Returns false if the peer accepts no more data now. Wait for `onRoom` before the next part. */
  write(bytes: Buffer): boolean;
  /** Ends the answer. The rest of an incomplete request is discarded. */
  end(last?: Buffer, trailers?: HeaderBlock): void;
  reset(code: ErrorCode): void;
  /** Stops the caller by flow control until `resume`. */
  pause(): void;
  resume(): void;
}

/** Calls come in this order: `onBody` and `onRoom` repeatedly, `onBodyEnd` if the body is complete, and `onClose` once. */
export interface RequestListener {
  onBody(bytes: Buffer): void;
  onBodyEnd(): void;
  onRoom(): void;
  /** The stream is closed in both directions, because the answer was sent or the caller has left. */
  onClose(): void;
}

/** The state that the later frames of an answered request are checked against. */
export interface RequestRest {
  readonly length: AnnouncedLength;
  /** The window of the peer. */
  readonly window: number;
}

/** The part of the connection that a stream uses. */
export interface StreamOwner {
  readonly outbox: Outbox;
  /** Returns processed bytes of a body to the window. */
  release(bytes: number): void;
  reset(stream: number, code: ErrorCode): void;
  /** Handles the rest of a request whose answer is complete. */
  dismiss(stream: number, rest: RequestRest): void;
  forget(stream: number): void;
}

export class ServerStream implements Http2Request {
  readonly id: number;
  readonly head: RequestHead;
  readonly sender: Sender;
  readonly length: AnnouncedLength;
  readonly #owner: StreamOwner;
  readonly #window: ReceiveWindow;
  #listener: RequestListener | undefined;
  #isPaused = false;
  /** Data received while paused. */
  #held: Buffer[] = [];
  #hasEnded = false;
  #hasToldEnd = false;
  #isClosed = false;

  constructor(id: number, head: RequestHead, window: ReceiveWindow, owner: StreamOwner) {
    this.id = id;
    this.head = head;
    this.length = new AnnouncedLength(head);
    this.#window = window;
    this.#owner = owner;
    this.sender = new Sender(id, owner.outbox, {
      onRoom: () => this.#listener?.onRoom(),
      onSent: () => this.#sent(),
    });
  }

  /** True if the peer has ended its side of the stream. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  listen(listener: RequestListener): void {
    this.#listener = listener;
    if (this.#isClosed) listener.onClose();
    else if (this.#hasEnded) this.#tellEnd();
  }

  receive(bytes: Buffer, frameBytes: number): void {
    this.#window.take(frameBytes);
    // Padding needs no processing, so it returns to the window immediately.
    this.#release(frameBytes - bytes.length);
    if (this.#isPaused) this.#held.push(bytes);
    else this.#tell(bytes);
  }

  receiveEnd(): void {
    this.#hasEnded = true;
    if (this.#listener && !this.#isPaused) this.#tellEnd();
  }

  respond(head: HeaderBlock): void {
    this.sender.respond(head);
  }

  write(bytes: Buffer): boolean {
    return this.sender.write(bytes);
  }

  end(last?: Buffer, trailers?: HeaderBlock): void {
    this.sender.end(last, trailers);
  }

  reset(code: ErrorCode): void {
    if (this.#isClosed) return;
    this.#owner.reset(this.id, code);
    this.close();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    for (let next = this.#held.shift(); next; next = this.#held.shift()) {
      this.#tell(next);
      if (this.#isPaused) return;
    }
    if (this.#hasEnded) this.#tellEnd();
  }

  /** Closes the stream after any kind of end. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.sender.stop();
    for (const bytes of this.#held) this.#owner.release(bytes.length);
    this.#held = [];
    this.#owner.forget(this.id);
    this.#listener?.onClose();
  }

  #sent(): void {
    if (!this.#hasEnded) this.#owner.dismiss(this.id, { length: this.length, window: this.sender.window });
    this.close();
  }

  #tell(bytes: Buffer): void {
    if (bytes.length > 0 && !this.#isClosed) this.#listener?.onBody(bytes);
    this.#release(bytes.length);
  }

  #tellEnd(): void {
    if (this.#isClosed || this.#hasToldEnd) return;
    this.#hasToldEnd = true;
    this.#listener?.onBodyEnd();
  }

  #release(bytes: number): void {
    this.#owner.release(bytes);
    if (!this.#hasEnded && !this.#isClosed) this.#window.release(bytes);
  }
}
