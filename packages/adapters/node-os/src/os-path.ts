import { rawBytes } from '@trireme/base';

/** A raw text as a path for Node's functions, which would replace the bytes that are not UTF-8. */
export function osPath(path: string): string | Buffer {
  return path.isWellFormed() ? path : Buffer.from(rawBytes(path));
}
