import { ConnectionError, errorCodes, needs, protocolError } from './errors.ts';
import type { Frame } from './frame-reader.ts';
import { flags, withoutPadding } from './frames.ts';
import { type DecodedHeaders, HeaderDecoder } from './hpack/header-decoder.ts';

export interface ReceivedHeaders extends DecodedHeaders {
  readonly stream: number;
  readonly endsStream: boolean;
}

/** `priority` begins with the stream that `stream` depends on. */
export function needsOtherParent(stream: number, priority: Buffer): void {
  needs((priority.readUInt32BE(0) & 0x7fff_ffff) !== stream, 'a stream cannot depend on itself');
}

/** Joins and decodes header blocks. A block can span several frames, with no other frame between them. */
export class HeaderBlocks {
  readonly #decoder: HeaderDecoder;
  readonly #maxBytes: number;
  #open: { readonly stream: number; readonly endsStream: boolean; readonly parts: Buffer[]; bytes: number } | undefined;

  constructor(maxListBytes: number) {
    this.#decoder = new HeaderDecoder(maxListBytes);
    this.#maxBytes = maxListBytes;
  }

  /** True if the next frame must continue the current block. */
  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** Undefined if the block continues in the next frame. This and the next method throw a `ConnectionError`. */
  headers({ stream, flags: bits, payload }: Frame): ReceivedHeaders | undefined {
    needs(stream % 2 === 1, 'a request of a client has an odd number');
    let fragment = withoutPadding(payload, bits);
    if (bits & flags.priority) {
      needs(fragment.length >= 5, 'HEADERS end too early');
      needsOtherParent(stream, fragment);
      fragment = fragment.subarray(5);
    }
    const endsStream = (bits & flags.endStream) !== 0;
    if (bits & flags.endHeaders) return { stream, endsStream, ...this.#decoder.decode(fragment) };
    this.#open = { stream, endsStream, parts: [fragment], bytes: fragment.length };
    return undefined;
  }

  continuation({ stream, flags: bits, payload }: Frame): ReceivedHeaders | undefined {
    const block = this.#open;
    if (!block || block.stream !== stream) throw protocolError('CONTINUATION without HEADERS before it');
    block.parts.push(payload);
    block.bytes += payload.length;
    if (block.bytes > this.#maxBytes)
      throw new ConnectionError(errorCodes.enhanceYourCalm, 'a block of headers is too large');
    if (!(bits & flags.endHeaders)) return undefined;
    this.#open = undefined;
    const { endsStream, parts } = block;
    return { stream, endsStream, ...this.#decoder.decode(Buffer.concat(parts)) };
  }
}
