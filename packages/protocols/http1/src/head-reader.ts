import { byteString } from '@trireme/base';

/** The type of the bytes that a reader takes and returns. With Node's `Buffer`, text is decoded natively. */
export interface ByteType<B extends Uint8Array> {
  readonly empty: B;
  latin1(bytes: B, start: number, end: number): string;
}

export const plainBytes: ByteType<Uint8Array> = {
  empty: new Uint8Array(0),
  latin1: (bytes, start, end) => byteString(bytes.subarray(start, end)),
};

/** As `subarray`, without a new object in the usual case that a message ends with its buffer. */
export function bytesFrom<B extends Uint8Array>(type: ByteType<B>, bytes: B, start: number): B {
  return start === bytes.length ? type.empty : (bytes.subarray(start) as B);
}

export class HeadTooLarge extends Error {
  override readonly name = 'HeadTooLarge';
}

interface HeadOptions {
  readonly maxBytes: number;
  /** Lines can end without CR. Safe only if such a head is the last one of its connection. */
  readonly allowsBareLf?: boolean;
}

const [lf, crLf, crLfCrLf, lfCrLf, lfLf] = [0x0a, 0x0d0a, 0x0d0a0d0a, 0x0a0d0a, 0x0a0a];
/** Parsing takes time for each line, so a large `maxBytes` alone would let a peer block the thread. */
const maxLines = 20_000;

/** Collects the bytes of a head. */
export class HeadReader<B extends Uint8Array> {
  readonly #type: ByteType<B>;
  readonly #options: HeadOptions;
  #text = '';
  #lastFourBytes = 0;
  #lines = 0;
  #hasBareLf = false;

  constructor(type: ByteType<B>, options: HeadOptions) {
    this.#type = type;
    this.#options = options;
  }

  /** True while a part of a head is here. */
  get isOpen(): boolean {
    return this.#text !== '';
  }

  /** Returns the head without its empty line, and the bytes after it; undefined while the head is incomplete. */
  read(chunk: B): { readonly text: string; readonly rest: B; readonly hasBareLf: boolean } | undefined {
    const { maxBytes, allowsBareLf = false } = this.#options;
    let last = this.#lastFourBytes;
    let end = 0;
    let isComplete = false;
    while (end < chunk.length && !isComplete) {
      last = (last << 8) | (chunk[end++] as number);
      if ((last & 0xff) !== lf) continue;
      if (++this.#lines > maxLines) throw new HeadTooLarge(`the head has more than ${maxLines} lines`);
      if ((last & 0xffff) !== crLf) this.#hasBareLf = true;
      isComplete = allowsBareLf ? (last & 0xffffff) === lfCrLf || (last & 0xffff) === lfLf : last === crLfCrLf;
    }
    if (this.#text.length + end - (isComplete ? 4 : 0) > maxBytes) {
      throw new HeadTooLarge(`the head is larger than ${maxBytes} bytes`);
    }
    const text = this.#text + this.#type.latin1(chunk, 0, end);
    this.#text = isComplete ? '' : text;
    this.#lastFourBytes = isComplete ? 0 : last;
    if (!isComplete) return undefined;
    const hasBareLf = this.#hasBareLf;
    this.#hasBareLf = false;
    this.#lines = 0;
    const lines = allowsBareLf && hasBareLf ? text.replaceAll(/\r?\n/g, '\r\n') : text;
    return { text: lines.slice(0, -4), rest: bytesFrom(this.#type, chunk, end), hasBareLf };
  }
}
