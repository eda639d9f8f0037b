import { constants, gunzipSync } from 'node:zlib';

/** Holds the metadata of a list, with its continue token. */
const headBytes = 2048;
const gzipMark = 0x1f;

/** Keeps the two ends of a long body. Unpacking all of it would take the CPU from the servers. */
export class BodyEnds {
  #head = Buffer.alloc(0);
  #tail = Buffer.alloc(0);
  #sizeBytes = 0;

  add(part: Buffer): void {
    if (this.#head.length < headBytes) this.#head = Buffer.concat([this.#head, part.subarray(0, headBytes)]);
    this.#tail = Buffer.concat([this.#tail, part.subarray(-4)]).subarray(-4);
    this.#sizeBytes += part.length;
  }

  get isCompressed(): boolean {
    return this.#head[0] === gzipMark;
  }

  /** The beginning and the size of the content. A gzip stream ends with that size. */
  read(): { readonly head: string; readonly sizeBytes: number } {
    if (!this.isCompressed) return { head: this.#head.toString('latin1'), sizeBytes: this.#sizeBytes };
    const head = gunzipSync(this.#head, { finishFlush: constants.Z_SYNC_FLUSH });
    return { head: head.toString('latin1', 0, headBytes), sizeBytes: this.#tail.readUInt32LE() };
  }
}
