import type { RequestHead } from './request-head.ts';

/** Compares the body of a request with its Content-Length (RFC 9113, 8.1.1). */
export class AnnouncedLength {
  /** NaN without a length, so that every comparison is false. */
  #leftBytes: number;

  constructor(head?: RequestHead) {
    this.#leftBytes = Number(head?.fields.find(({ name }) => name === 'content-length')?.value);
  }

  /** False if the body is too long with these bytes, or ends too early. */
  take(bytes: number, isLast: boolean): boolean {
    this.#leftBytes -= bytes;
    return !(this.#leftBytes < 0 || (isLast && this.#leftBytes > 0));
  }
}
