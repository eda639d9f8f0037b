import { gunzipSync } from 'node:zlib';
import { RpcError } from '../mapping/index.ts';

/** The compression flag and the length of the message. */
export const prefixBytes = 5;
const firstRoomBytes = 4_096;

export interface MessageLimits {
  readonly maxMessageBytes: number;
  /** The header 'grpc-encoding': the algorithm of compressed messages. */
  readonly encoding: string | undefined;
}

/**
 * Splits a body into messages. Its memory is at most about twice the size of the unread bytes, regardless of the size of chunks.
 * It allocates memory for received bytes only, not for an announced length.
 */
export class MessageReader {
  readonly #limits: MessageLimits;
  #bytes: Buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;
  /** True if this reader allocated the buffer, and can append to it. False for a received chunk. */
  #own = false;

  constructor(limits: MessageLimits) {
    this.#limits = limits;
  }

  /** The number of unread bytes. */
  get sizeBytes(): number {
    return this.#end - this.#start;
  }

  push(chunk: Buffer): void {
    const size = this.sizeBytes;
    if (size === 0) {
      this.#bytes = chunk;
      this.#start = 0;
      this.#end = chunk.length;
      this.#own = false;
      return;
    }
    if (!this.#own || this.#end + chunk.length > this.#bytes.length) {
      // Messages that were returned refer to the old buffer, so it is never overwritten.
      const room = Buffer.allocUnsafeSlow(Math.max(2 * size, size + chunk.length, firstRoomBytes));
      this.#bytes.copy(room, 0, this.#start, this.#end);
      this.#bytes = room;
      this.#start = 0;
      this.#end = size;
      this.#own = true;
    }
    chunk.copy(this.#bytes, this.#end);
    this.#end += chunk.length;
  }

  /** True if `next` returns a message or throws. */
  get ready(): boolean {
    const size = this.sizeBytes;
    if (size < prefixBytes) return false;
    const length = this.#bytes.readUInt32BE(this.#start + 1);
    return size >= prefixBytes + length || length > this.#limits.maxMessageBytes;
  }

  /** The next complete message. Throws an `RpcError` if the message is too large or cannot be decompressed. */
  next(): Buffer | undefined {
    if (!this.ready) return undefined;
    const length = this.#bytes.readUInt32BE(this.#start + 1);
    checkSize(length, this.#limits.maxMessageBytes);
    const from = this.#start + prefixBytes;
    const compressed = this.#bytes[this.#start];
    this.#start = from + length;
    const message = this.#bytes.subarray(from, this.#start);
    return compressed === 0 ? message : decompress(compressed, message, this.#limits);
  }
}

function checkSize(length: number, maxBytes: number): void {
  // The text is that of Go's gRPC, which etcd's clients know.
  if (length > maxBytes)
    throw new RpcError('resource-exhausted', `grpc: received message larger than max (${length} vs. ${maxBytes})`);
}

function decompress(flag: number | undefined, message: Buffer, { encoding, maxMessageBytes }: MessageLimits): Buffer {
  if (flag !== 1) throw new RpcError('internal', `grpc: received unexpected payload format ${flag}`);
  if (encoding === undefined || encoding === 'identity')
    throw new RpcError('internal', 'grpc: compressed flag set with identity or empty encoding');
  if (encoding !== 'gzip')
    throw new RpcError(
      'unimplemented',
      `grpc: Decompressor is not installed for grpc-encoding ${JSON.stringify(encoding)}`,
    );
  try {
    return gunzipSync(message, { maxOutputLength: maxMessageBytes });
  } catch (error) {
    if ((error as { code?: unknown }).code === 'ERR_BUFFER_TOO_LARGE')
      throw new RpcError(
        'resource-exhausted',
        `grpc: received message after decompression larger than max ${maxMessageBytes}`,
      );
    throw new RpcError('internal', `grpc: failed to decompress the received message: ${String(error)}`, {
      cause: error,
    });
  }
}

/** The message if a chunk contains exactly one, uncompressed, as most requests do. Otherwise undefined. */
export function wholeMessage(chunk: Buffer, maxMessageBytes: number): Buffer | undefined {
  const length = chunk.length - prefixBytes;
  if (length < 0 || length > maxMessageBytes || chunk[0] !== 0 || chunk.readUInt32BE(1) !== length) return undefined;
  return chunk.subarray(prefixBytes);
}

/** A buffer for a message of this size, with its prefix already written. */
export function frameFor(sizeBytes: number): Buffer {
  const frame = Buffer.allocUnsafe(prefixBytes + sizeBytes);
  frame[0] = 0;
  frame.writeUInt32BE(sizeBytes, 1);
  return frame;
}

export function frameOf(message: Uint8Array): Buffer {
  const frame = frameFor(message.length);
  frame.set(message, prefixBytes);
  return frame;
}
