import { Duplex, type Readable, type Writable } from 'node:stream';
import { CodedError, messageOf } from '@trireme/base';
import { splice } from './sockets.ts';

/** Carries many connections, opened by either side, over one pair of pipes. A slow reader holds up only its own connection. */
export interface Link {
  /** Rejects with the message of the other side's `accept`, or when the link closes. */
  open(target: string): Promise<Duplex>;
  /** Resolves when a pipe has ended, or has carried something else than frames. All connections are destroyed then. */
  readonly closed: Promise<void>;
}

export interface LinkOptions {
  readonly input: Readable;
  readonly output: Writable;
  readonly side: 'keeper' | 'node';
  /** Connects to a target that the other side names. */
  accept(target: string): Promise<Duplex>;
}

// A frame has its type in one byte, the number of its connection and the length of its payload in four bytes each, and the payload.
const types = ['open', 'accept', 'data', 'credit', 'end', 'reset'] as const;
type FrameType = (typeof types)[number];
type Send = (type: FrameType, payload?: Buffer) => void;
const headBytes = 9;
const maxPayloadBytes = 64 << 10;
/** A sender may be this far ahead of its reader. */
export const windowBytes = 1 << 20;
/** Each frame of the type `credit` allows this much more. */
const creditBytes = windowBytes / 4;

export function createLink({ input, output, side, accept }: LinkOptions): Link {
  const connections = new Map<number, Connection>();
  const closed = Promise.withResolvers<void>();
  // One side has the odd numbers.
  let lastId = side === 'keeper' ? 0 : 1;
  const add = (id: number): Connection => {
    const connection = new Connection((type, payload = Buffer.alloc(0)) => {
      const head = Buffer.alloc(headBytes, types.indexOf(type));
      head.writeUInt32BE(id, 1);
      head.writeUInt32BE(payload.length, 5);
      if (output.writable) output.write(Buffer.concat([head, payload]));
    });
    connections.set(id, connection);
    return connection.once('close', () => connections.delete(id));
  };
  const answer = async (connection: Connection, target: string): Promise<void> => {
    try {
      const other = await accept(target);
      connection.send('accept');
      splice(connection, other);
    } catch (error) {
      connection.destroy(new Error(messageOf(error)));
    }
  };
  const lost = () => new CodedError('link-closed', "the link to the node's container has closed");
  readFrames(input, (type, id, payload) => {
    if (type === 'open') void answer(add(id), payload.toString());
    else connections.get(id)?.receive(type, payload);
  });
  for (const pipe of [input, output]) pipe.on('error', () => input.destroy());
  input.once('close', () => {
    output.destroy();
    for (const connection of connections.values()) connection.destroy(lost());
    closed.resolve();
  });
  return {
    closed: closed.promise,
    open: (target) =>
      new Promise((resolve, reject) => {
        if (input.destroyed) throw lost();
        lastId = (lastId + 2) >>> 0;
        const connection = add(lastId);
        connection.once('accepted', () => resolve(connection)).once('error', reject);
        connection.send('open', Buffer.from(target));
      }),
  };
}

function readFrames(input: Readable, onFrame: (type: FrameType, id: number, payload: Buffer) => void): void {
  let rest: Buffer = Buffer.alloc(0);
  input.on('data', (chunk: Buffer) => {
    rest = rest.length > 0 ? Buffer.concat([rest, chunk]) : chunk;
    while (rest.length >= headBytes) {
      const [type, length] = [types[rest.readUInt8(0)], rest.readUInt32BE(5)];
      // Docker prints some of its errors to standard output.
      if (!type || length > maxPayloadBytes) return void input.destroy(new Error(rest.toString('utf8', 0, 500).trim()));
      if (rest.length < headBytes + length) return;
      const frame = rest;
      rest = rest.subarray(headBytes + length);
      onFrame(type, frame.readUInt32BE(1), frame.subarray(headBytes, headBytes + length));
    }
  });
}

class Connection extends Duplex {
  readonly send: Send;
  #allowedBytes = windowBytes;
  /** Received, and not yet answered with credit. */
  #owedBytes = 0;
  #resume: (() => void) | undefined;
  #hasEnd = false;
  #isReset = false;

  constructor(send: Send) {
    super();
    this.send = send;
    // A reset can arrive before the connection has a user.
    this.on('error', () => undefined);
  }

  receive(type: Exclude<FrameType, 'open'>, payload: Buffer): void {
    if (type === 'accept') this.emit('accepted');
    if (type === 'data') {
      this.#owedBytes += payload.length;
      if (this.#owedBytes > windowBytes) this.destroy(new Error('the other side has sent more than it may'));
      else if (this.push(payload)) this._read();
    }
    if (type === 'credit') {
      this.#allowedBytes += creditBytes;
      this.#resume?.();
    }
    if (type === 'end') {
      this.#hasEnd = true;
      this.push(null);
    }
    if (type === 'reset') {
      this.#isReset = true;
      const fail = () => this.destroy(new Error(payload.toString() || 'connection reset'));
      // A complete answer still reaches its reader.
      if (this.#hasEnd && !this.readableEnded) this.once('end', fail);
      else fail();
    }
  }

  override _read(): void {
    while (this.#owedBytes >= creditBytes) {
      this.#owedBytes -= creditBytes;
      this.send('credit');
    }
  }

  override _write(chunk: Buffer, _encoding: unknown, done: () => void): void {
    let rest = chunk;
    const resume = (): void => {
      this.#resume = undefined;
      while (rest.length > 0 && this.#allowedBytes > 0) {
        const piece = rest.subarray(0, Math.min(this.#allowedBytes, maxPayloadBytes));
        rest = rest.subarray(piece.length);
        this.#allowedBytes -= piece.length;
        this.send('data', piece);
      }
      if (rest.length > 0) this.#resume = resume;
      else done();
    };
    resume();
  }

  override _final(done: () => void): void {
    this.send('end');
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const isComplete = this.#hasEnd && this.writableFinished;
    if (!this.#isReset && !isComplete) this.send('reset', Buffer.from(error?.message.slice(0, 500) ?? ''));
    done(error);
  }
}
