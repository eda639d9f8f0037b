import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { packTar, type TarSource } from 'modern-tar/fs';
import { imageLayout } from './oci-archive.ts';

/** `files`: for each path in the image, the file to copy. */
interface ImageOfFiles {
  readonly name: string;
  readonly files: ReadonlyMap<string, string>;
  readonly entrypoint: readonly string[];
}

const ownedByRoot = { mtime: new Date(0), uid: 0, gid: 0, uname: 'root', gname: 'root' };

/** As `createImageArchive`, for files that are too large for memory. It reads them twice: for the digest, and for the archive. */
export async function streamImage({ name, files, entrypoint }: ImageOfFiles): Promise<Readable> {
  const sources = [...files].map(([target, source]): TarSource => {
    const mode = statSync(source).mode & 0o100 ? 0o755 : 0o644;
    return { ...ownedByRoot, type: 'file', source, target, mode };
  });
  const packLayer = (): Readable => packTar(sources, { dereference: true, concurrency: 1 });
  const hash = createHash('sha256');
  let size = 0;
  for await (const piece of packLayer() as AsyncIterable<Uint8Array>) {
    hash.update(piece);
    size += piece.length;
  }
  const hex = hash.digest('hex');
  const image = { names: [name], files: [], layer: { digest: `sha256:${hex}`, size }, entrypoint };
  const described = (await imageLayout([image], process.arch)).flatMap((entry): TarSource[] =>
    entry.type === 'file' ? [{ ...ownedByRoot, type: 'content', target: entry.path, content: entry.content }] : [],
  );
  return packTar([
    ...described,
    { ...ownedByRoot, type: 'stream', target: `blobs/sha256/${hex}`, content: packLayer(), size },
  ]);
}
