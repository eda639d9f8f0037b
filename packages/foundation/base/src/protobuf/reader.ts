import { type Bytes, fromUtf8 } from '../bytes.ts';
import { CodedError } from '../coded-error.ts';

/** Thrown for bytes that are no valid message. Its texts are those of Kubernetes' decoder. */
export class ProtobufError extends CodedError<'bad-protobuf'> {
  override readonly name = 'ProtobufError';

  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('bad-protobuf', message, options);
  }
}

/** For texts of at most this many bytes, the fixed cost of TextDecoder is higher than that of a loop. */
const shortText = 24;

/**
 * Reads a message from its start to its end: `tag`, then the method for the field's type, or `skip`. Every method throws
 * `ProtobufError` if the bytes are invalid.
 */
export class Reader {
  /** The offset of the next byte. */
  at = 0;
  /** The end of the current message: inside `nested`, that of the nested message. */
  end = 0;
  /** The number of messages around the current one. Set it for a message that was read as bytes from another. */
  depth = 0;
  private readonly buffer: Bytes;

  /** Reads the message between two offsets of the buffer. */
  constructor(buffer: Bytes, at = 0, end = buffer.length) {
    this.buffer = buffer;
    this.at = at;
    this.end = end;
  }

  /** The number of the next field, times 8, plus its wire type. */
  tag(): number {
    const byte = this.at < this.end ? (this.buffer[this.at] as number) : 128;
    if (byte > 127) return this.varint64();
    this.at++;
    return byte;
  }

  int32(): number {
    return this.varint64() | 0;
  }

  /** A signed 64-bit integer, rounded beyond 2^53. */
  varint64(): number {
    return Number(this.int64());
  }

  /** A signed 64-bit integer: a bigint if a number cannot hold it exactly. */
  int64(): number | bigint {
    let value = 0;
    let factor = 1;
    for (let size = 0; size < 7; size++) {
      const byte = this.byte();
      value += (byte & 127) * factor;
      if (byte < 128) return value;
      factor *= 128;
    }
    return this.longVarint(value);
  }

  private longVarint(low: number): number | bigint {
    let value = BigInt(low);
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.byte();
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) {
        const signed = BigInt.asIntN(64, value);
        return Number.isSafeInteger(Number(signed)) ? Number(signed) : signed;
      }
    }
    throw new ProtobufError('proto: integer overflow');
  }

  double(): number {
    const eight = this.take(8);
    return new DataView(eight.buffer, eight.byteOffset, 8).getFloat64(0, true);
  }

  /** The value of a field of wire type 2, not copied. */
  bytes(): Bytes {
    return this.take(this.length());
  }

  text(): string {
    const length = this.length();
    if (length > shortText) return fromUtf8(this.take(length));
    let text = '';
    for (let i = this.at; i < this.at + length; i++) {
      const code = this.buffer[i] as number;
      if (code > 127) return fromUtf8(this.take(length));
      text += String.fromCharCode(code);
    }
    this.at += length;
    return text;
  }

  /** Runs `read` on the message in a field of wire type 2. The next field follows, even if `read` stops early. */
  nested<T>(read: (reader: Reader) => T): T {
    const length = this.length();
    const outerEnd = this.end;
    this.end = this.at + length;
    if (++this.depth > 1000) throw new ProtobufError('proto: exceeded max depth');
    const result = read(this);
    this.depth--;
    this.at = this.end;
    this.end = outerEnd;
    return result;
  }

  skip(wireType: number): void {
    if (wireType === 0) this.skipVarint();
    else if (wireType === 1) this.take(8);
    else if (wireType === 2) {
      const length = this.length();
      this.at += length;
    } else if (wireType === 5) this.take(4);
    else throw new ProtobufError(`proto: illegal wireType ${wireType}`);
  }

  private skipVarint(): void {
    for (let size = 0; size < 10; size++) if (this.byte() < 128) return;
    throw new ProtobufError('proto: integer overflow');
  }

  /** The length of a field of wire type 2, whose value begins at `at` then. */
  length(): number {
    const length = this.tag();
    if (length < 0) throw new ProtobufError('proto: negative length found during unmarshaling');
    if (this.at + length > this.end) throw new ProtobufError('unexpected EOF');
    return length;
  }

  private take(sizeBytes: number): Bytes {
    if (this.at + sizeBytes > this.end) throw new ProtobufError('unexpected EOF');
    this.at += sizeBytes;
    return this.buffer.subarray(this.at - sizeBytes, this.at);
  }

  private byte(): number {
    if (this.at >= this.end) throw new ProtobufError('unexpected EOF');
    return this.buffer[this.at++] as number;
  }
}
