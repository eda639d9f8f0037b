import { type Bytes, emptyBytes, utf8 } from '@trireme/base';

/** Joins small parts of a long body into pieces of about `pieceBytes`. */
export class PieceWriter {
  readonly #pieceBytes: number;
  #piece: Uint8Array = emptyBytes;
  #size = 0;
  /** The capacity of the next piece, which is probably like the last one. */
  #nextBytes = 4096;

  constructor(pieceBytes: number) {
    this.#pieceBytes = pieceBytes;
  }

  /** True if the piece has its size and should be taken. */
  get isFull(): boolean {
    return this.#size >= this.#pieceBytes;
  }

  bytes(part: Bytes): void {
    this.#reserve(part.length);
    this.#piece.set(part, this.#size);
    this.#size += part.length;
  }

  /** Tries ASCII first, which almost all texts of the API are. */
  text(part: string): void {
    this.#reserve(part.length);
    const piece = this.#piece;
    for (let i = 0; i < part.length; i++) {
      const code = part.charCodeAt(i);
      if (code > 127) {
        this.bytes(utf8(part));
        return;
      }
      piece[this.#size + i] = code;
    }
    this.#size += part.length;
  }

  /** Returns the written bytes and starts the next piece. */
  take(): Bytes {
    const piece = this.#piece.subarray(0, this.#size);
    this.#nextBytes = this.#size + this.#size / 8;
    this.#piece = emptyBytes;
    this.#size = 0;
    return piece;
  }

  /**
   * Writes the next piece over the last one, if its reader has returned it. Call it right after `take`. Many new buffers
   * make V8 collect the whole heap.
   */
  reuse(returned: Bytes | undefined): void {
    if (returned) this.#piece = new Uint8Array(returned.buffer);
  }

  #reserve(sizeBytes: number): void {
    const needed = this.#size + sizeBytes;
    if (needed <= this.#piece.length) return;
    const larger = new Uint8Array(Math.max(needed, this.#nextBytes, this.#piece.length * 2));
    larger.set(this.#piece.subarray(0, this.#size));
    this.#piece = larger;
  }
}
