import { ConnectionError, errorCodes } from '../errors.ts';
import { DynamicTable, fieldSize } from './dynamic-table.ts';
import { decodeHuffman } from './huffman.ts';
import type { HeaderField } from './static-table.ts';

/** The default size of the dynamic table. */
const defaultTableBytes = 4_096;

export interface DecodedHeaders {
  readonly fields: readonly HeaderField[];
  /** The headers exceeded the limit and were omitted. They were still decoded, since later blocks depend on them. */
  readonly tooLarge: boolean;
}

/** Decodes the header blocks of a connection in order, since each depends on the previous ones (RFC 7541). */
export class HeaderDecoder {
  readonly #table: DynamicTable;
  readonly #tableBytes: number;
  readonly #maxListBytes: number;
  #block: Buffer = noBlock;
  #at = 0;

  /** `maxListBytes` limits the sum of names and values, plus 32 bytes for each field. */
  constructor(maxListBytes: number, tableBytes = defaultTableBytes) {
    this.#table = new DynamicTable(tableBytes);
    this.#tableBytes = tableBytes;
    this.#maxListBytes = maxListBytes;
  }

  /** Throws a `ConnectionError` for an invalid block. The connection is not usable after that. */
  decode(block: Buffer): DecodedHeaders {
    this.#block = block;
    this.#at = 0;
    const fields: HeaderField[] = [];
    let listBytes = 0;
    while (this.#at < block.length) {
      const field = this.#field(listBytes === 0);
      if (!field) continue;
      listBytes += fieldSize(field);
      if (listBytes <= this.#maxListBytes) fields.push(field);
    }
    // The block is a view of all that was read with it.
    this.#block = noBlock;
    return { fields, tooLarge: listBytes > this.#maxListBytes };
  }

  /** Undefined if the representation is not a field. */
  #field(isStart: boolean): HeaderField | undefined {
    const first = this.#block[this.#at] as number;
    if (first & 0x80) return this.#known(this.#integer(7));
    if ((first & 0xe0) === 0x20) {
      const size = this.#integer(5);
      if (!isStart || size > this.#tableBytes) throw compressionError('a size of the table that was not offered');
      this.#table.resize(size);
      return undefined;
    }
    const isKept = (first & 0x40) !== 0;
    const index = this.#integer(isKept ? 6 : 4);
    const name = index === 0 ? this.#text() : this.#known(index).name;
    const field = { name, value: this.#text() };
    if (isKept) this.#table.add(field);
    return field;
  }

  #known(index: number): HeaderField {
    const field = this.#table.get(index);
    if (!field) throw compressionError(`there is no entry ${index}`);
    return field;
  }

  #integer(bits: number): number {
    const limit = 2 ** bits - 1;
    let value = this.#byte() & limit;
    if (value < limit) return value;
    for (let factor = 1; factor <= 2 ** 21; factor *= 128) {
      const byte = this.#byte();
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw compressionError('a number is too large');
  }

  #text(): string {
    const isHuffman = ((this.#block[this.#at] ?? 0) & 0x80) !== 0;
    const length = this.#integer(7);
    const start = this.#at;
    const end = start + length;
    if (end > this.#block.length) throw compressionError('it ends too early');
    this.#at = end;
    if (!isHuffman) return this.#block.toString('latin1', start, end);
    const text = decodeHuffman(this.#block.subarray(start, end));
    if (text === undefined) throw compressionError('a text is no Huffman code');
    return text;
  }

  #byte(): number {
    const byte = this.#block[this.#at++];
    if (byte === undefined) throw compressionError('it ends too early');
    return byte;
  }
}

function compressionError(what: string): ConnectionError {
  return new ConnectionError(errorCodes.compressionError, `a block of headers cannot be read: ${what}`);
}

const noBlock = Buffer.alloc(0);
