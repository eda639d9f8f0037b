import type { Bytes } from '@trireme/base';
import type { NodeFile, NodeFiles } from '@trireme/ports';

const blockBytes = 64 * 1024;

/** The space that a file takes on common file systems. */
export function diskBytes(sizeBytes: number): number {
  return Math.max(1, Math.ceil(sizeBytes / 4096)) * 4096;
}

export const isCompressed = (path: string): boolean => path.endsWith('.gz');

/** The content of an open file between two offsets. Those of a compressed file count the bytes after decompression. */
export async function* piecesOf(
  files: NodeFiles,
  { file, path }: { readonly file: NodeFile; readonly path: string },
  from = 0,
  to = Number.POSITIVE_INFINITY,
): AsyncGenerator<Bytes> {
  if (!isCompressed(path)) return yield* blocksOf(file, from, to);
  if (!files.decompress) throw new Error(`read ${path}: this node cannot decompress files`);
  let at = 0;
  for await (const piece of files.decompress(blocksOf(file, 0, Number.POSITIVE_INFINITY))) {
    yield piece.subarray(Math.max(0, from - at), Math.min(piece.length, to - at));
    at += piece.length;
    if (at >= to) return;
  }
}

async function* blocksOf(file: NodeFile, from: number, to: number): AsyncGenerator<Bytes> {
  for (let at = from; at < to; ) {
    const block = await file.read(at, Math.min(blockBytes, to - at));
    if (block.length === 0) return;
    at += block.length;
    yield block;
  }
}
