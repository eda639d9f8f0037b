import { type Bytes, concatBytes, fromUtf8, utf8 } from '@trireme/base';
import type { Body } from '@trireme/ports';

const lineFeed = 10;

/** Yields the complete lines for each piece of a body, also if there are none. Drops a last line without its line break. */
export async function* readLines(body: Body): AsyncGenerator<readonly string[]> {
  let begun: Bytes[] = [];
  for await (const piece of body instanceof Uint8Array ? [body] : body) {
    const end = piece.lastIndexOf(lineFeed);
    if (end < 0) {
      begun.push(piece);
      yield [];
      continue;
    }
    const text = fromUtf8(concatBytes([...begun, piece.subarray(0, end)]));
    begun = [piece.subarray(end + 1)];
    yield text.split('\n').filter((line) => line !== '');
  }
}

/** A line of JSON for each value; an empty line if there is none. */
export function jsonLines(values: readonly unknown[]): Bytes {
  return utf8(`${values.map((value) => JSON.stringify(value)).join('\n')}\n`);
}
