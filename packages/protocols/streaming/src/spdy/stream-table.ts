import type { Deferred } from '@trireme/base';
import { type Bytes, createDeferred, raceWith } from '@trireme/base';
import type { FrameWriter } from './frame-writer.ts';
import type { SpdyHeaders } from './header-block.ts';
import { createSendWindow, type SendWindow } from './send-window.ts';
import { createSpdyStream, type InnerStream } from './spdy-stream.ts';

/** Limits the unread data of all streams of a connection. */
interface UnreadBudget {
  add(sizeBytes: number): void;
  release(sizeBytes: number): void;
  /** Resolves when the unread data is below the limit. */
  room(): Promise<void>;
}

function createUnreadBudget(limitBytes: number): UnreadBudget {
  let heldBytes = 0;
  let full: Deferred<void> | undefined;
  return {
    add(sizeBytes) {
      heldBytes += sizeBytes;
    },
    release(sizeBytes) {
      heldBytes -= sizeBytes;
      if (heldBytes < limitBytes) full?.resolve();
    },
    room() {
      if (heldBytes < limitBytes) return Promise.resolve();
      full = createDeferred();
      return full.promise;
    },
  };
}

/** The open streams of a connection, with their shared window and memory limit. */
export interface StreamTable {
  readonly size: number;
  get(id: number): InnerStream | undefined;
  add(id: number, headers: SpdyHeaders): InnerStream;
  /** Passes data to its stream. Resolves when more can be read from the connection. */
  receive(id: number, data: Bytes, fin: boolean): Promise<void>;
  /** Handles a window update. The id 0 is the window of the connection. */
  grow(id: number, deltaBytes: number): void;
  /** Handles a new initial window size, which also changes the windows of open streams. */
  setInitialWindow(sizeBytes: number): void;
  dropAll(): void;
}

export interface StreamTableOptions {
  readonly peerCountsWindows: boolean;
  readonly grantsWindows: boolean;
  /** The limit for unread data of one stream. All streams together can have four times as much. */
  readonly unreadLimitBytes: number;
}

const initialWindowBytes = 64 * 1024;
const wholeConnection = 0;

export function createStreamTable(writer: FrameWriter, options: StreamTableOptions): StreamTable {
  const streams = new Map<number, InnerStream>();
  const budget = createUnreadBudget(4 * options.unreadLimitBytes);
  const window = createSendWindow(initialWindowBytes);
  const over = createDeferred<void>();
  const untilOver = raceWith(over.promise);
  const grantTo = options.grantsWindows ? grantOver(writer) : grantNothing;
  const grantConnection = grantTo(wholeConnection);
  const reserve = options.peerCountsWindows ? reserveFrom(window) : sendFreely;
  let streamWindowBytes = initialWindowBytes;

  return {
    get size() {
      return streams.size;
    },
    get: (id) => streams.get(id),
    add(id, headers) {
      const grantStream = grantTo(id);
      const share = createShare(budget);
      const inner = createSpdyStream({
        id,
        headers,
        writer,
        reserve,
        unreadLimitBytes: options.unreadLimitBytes,
        window: createSendWindow(streamWindowBytes),
        onReceived: share.add,
        onTaken(sizeBytes) {
          share.release(sizeBytes);
          if (streams.has(id)) grantStream(sizeBytes);
          grantConnection(sizeBytes);
        },
        onClosed() {
          streams.delete(id);
          share.close();
        },
      });
      streams.set(id, inner);
      return inner;
    },
    async receive(id, data, fin) {
      const inner = streams.get(id);
      // Data for a closed stream still counts for the window of the connection.
      if (!inner) return grantConnection(data.length);
      inner.receive(data);
      if (fin) inner.remoteEnded();
      // A closed stream or connection reads no more data, so waiting for room would never end.
      await untilOver(inner.room());
      await untilOver(budget.room());
    },
    grow(id, deltaBytes) {
      const target = id === wholeConnection ? window : streams.get(id)?.window;
      target?.grow(deltaBytes);
    },
    setInitialWindow(sizeBytes) {
      for (const inner of streams.values()) inner.window.grow(sizeBytes - streamWindowBytes);
      streamWindowBytes = sizeBytes;
    },
    dropAll() {
      for (const inner of [...streams.values()]) inner.drop();
      window.close();
      over.resolve();
    },
  };
}

type Grants = (streamId: number) => (sizeBytes: number) => void;

function grantOver(writer: FrameWriter): Grants {
  return (streamId) =>
    createReceiveGrant(initialWindowBytes, (delta) => {
      writer.send({ type: 'window-update', streamId, delta }).catch(() => undefined);
    });
}

const grantNothing: Grants = () => () => undefined;

/** Reserves bytes in both windows, and returns the unused part to the window of the stream. */
function reserveFrom(window: SendWindow): (ofStream: SendWindow, sizeBytes: number) => Promise<number> {
  return async (ofStream, sizeBytes) => {
    const granted = await ofStream.take(sizeBytes);
    const sendable = granted === 0 ? 0 : await window.take(granted);
    if (sendable < granted) ofStream.grow(granted - sendable);
    return sendable;
  };
}

const sendFreely = async (_ofStream: SendWindow, sizeBytes: number): Promise<number> => sizeBytes;

/** The part of the budget that one stream uses. Closing the stream releases it. */
function createShare(budget: UnreadBudget) {
  let heldBytes = 0;
  let closed = false;
  return {
    add(sizeBytes: number): void {
      heldBytes += sizeBytes;
      budget.add(sizeBytes);
    },
    release(sizeBytes: number): void {
      if (closed) return;
      heldBytes -= sizeBytes;
      budget.release(sizeBytes);
    },
    close(): void {
      if (!closed) budget.release(heldBytes);
      closed = true;
    },
  };
}

/**
 * Counts consumed bytes, and calls `grant` when they reach half of the window. Smaller updates would cost too many frames.
 */
function createReceiveGrant(windowBytes: number, grant: (deltaBytes: number) => void) {
  let takenBytes = 0;
  return (sizeBytes: number): void => {
    takenBytes += sizeBytes;
    if (takenBytes < windowBytes / 2) return;
    grant(takenBytes);
    takenBytes = 0;
  };
}
