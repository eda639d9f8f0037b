import { type Bytes, concatBytes, fromUtf8, utf8 } from '@trireme/base';
import { Inflate, Z_SYNC_FLUSH } from 'pako';
import { headerDictionary, headerDictionaryId } from './dictionary.ts';
import { SpdyError } from './spdy-error.ts';

/**
 * Encodes the header blocks of one connection as a zlib stream without compression. Streams of remote commands have at most a
 * few short headers, so compression would save nothing.
 */
interface Deflater {
  deflate(block: Bytes): Bytes;
}

const longestStored = 0xffff;
/** The empty block of zlib's sync flush. It makes the reader output the header block at once. */
const flush = new Uint8Array([0, 0, 0, 0xff, 0xff]);

interface InflaterOptions {
  /** Known to both sides before the first block. */
  readonly dictionary: Bytes;
  /** Refuses larger blocks, because a few compressed bytes can expand to megabytes. */
  readonly limitBytes: number;
}

const chunkBytes = 4096;

/** Names are in lower case. Multiple values of a name are joined by NUL, as in the protocol. */
export type SpdyHeaders = ReadonlyMap<string, string>;

const limitBytes = 64 * 1024;

/** Encodes the header blocks of one direction, in the order in which they are sent. */
export function createHeaderWriter(): (headers: SpdyHeaders) => Bytes {
  const deflater = createStoredDeflater(headerDictionaryId);
  return (headers) => deflater.deflate(formatHeaders(headers));
}

/** Decodes the header blocks of one direction, in the order in which they arrive. */
export function createHeaderReader(): (block: Bytes) => SpdyHeaders {
  const inflate = createInflater({ dictionary: headerDictionary, limitBytes });
  return (block) => parseHeaders(inflate(block));
}

function uint32(value: number): Bytes {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}

function formatHeaders(headers: SpdyHeaders): Bytes {
  const texts = [...headers].flatMap(([name, value]) => [utf8(name.toLowerCase()), utf8(value)]);
  return concatBytes([uint32(headers.size), ...texts.flatMap((text) => [uint32(text.length), text])]);
}

function parseHeaders(block: Bytes): SpdyHeaders {
  const view = new DataView(block.buffer, block.byteOffset, block.length);
  let at = 0;
  const readNumber = (): number => {
    if (at + 4 > block.length) throw new SpdyError('a header block is truncated');
    at += 4;
    return view.getUint32(at - 4);
  };
  const readText = (): string => {
    const length = readNumber();
    if (at + length > block.length) throw new SpdyError('a header block is truncated');
    at += length;
    return fromUtf8(block.subarray(at - length, at));
  };
  const headers = new Map<string, string>();
  for (let left = readNumber(); left > 0; left--) {
    const name = readText().toLowerCase();
    if (name === '' || headers.has(name)) throw new SpdyError(`a header block has the name "${name}" empty or twice`);
    headers.set(name, readText());
  }
  if (at !== block.length) throw new SpdyError('a header block has extra bytes');
  return headers;
}

/**
 * Decompresses the header blocks of one connection, in order. They are one zlib stream that the sender flushes after each
 * block, so each block can be read as soon as it arrives. Throws SpdyError for a block that cannot be read.
 */
export function createInflater({ dictionary, limitBytes }: InflaterOptions): (block: Bytes) => Bytes {
  const zlib = new Inflate({ dictionary, windowBits: 15, chunkSize: chunkBytes });
  let chunks: Bytes[] = [];
  let sizeBytes = 0;
  zlib.onData = (chunk) => {
    sizeBytes += chunk.length;
    if (sizeBytes > limitBytes) throw new SpdyError(`a header block is larger than ${limitBytes} bytes decompressed`);
    chunks.push(chunk);
  };
  return (block) => {
    chunks = [];
    sizeBytes = 0;
    const isRead = zlib.push(block, Z_SYNC_FLUSH);
    if (!isRead) throw new SpdyError(`decompress a header block: ${zlib.msg}`);
    if (zlib.ended) throw new SpdyError('the header compression ended before the connection');
    return concatBytes(chunks);
  };
}

function createStoredDeflater(dictionaryId: number): Deflater {
  let started = false;
  return {
    deflate(block) {
      const parts: Bytes[] = [];
      if (!started) {
        const header = new Uint8Array([0x78, 0x20, 0, 0, 0, 0]);
        new DataView(header.buffer).setUint32(2, dictionaryId);
        parts.push(header);
      }
      started = true;
      for (let at = 0; at < block.length; at += longestStored) {
        const part = block.subarray(at, at + longestStored);
        const low = part.length & 255;
        const high = part.length >> 8;
        parts.push(new Uint8Array([0, low, high, low ^ 255, high ^ 255]), part);
      }
      parts.push(flush);
      return concatBytes(parts);
    },
  };
}
