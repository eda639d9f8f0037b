import { createHash } from 'node:crypto';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncDirectory } from '@trireme/adapter-system';
import { type Bytes, CodedError, concatBytes, equalBytes } from '@trireme/base';

const sumBytes = 32;

/** Lets `write` fill FILE.part, which only the owner can read, and renames it when it is synced. A failure removes it. */
export async function replaceFile<T>(
  file: string,
  write: (handle: FileHandle, part: string) => Promise<T>,
): Promise<T> {
  const part = `${file}.part`;
  // An existing file would keep its mode and its owner, and a link would be followed.
  await rm(part, { force: true });
  const handle = await open(part, 'wx', 0o600);
  try {
    const result = await write(handle, part);
    await handle.sync();
    await handle.close();
    await rename(part, file);
    syncDirectory(dirname(file));
    return result;
  } catch (error) {
    await handle.close().catch(() => undefined);
    await rm(part, { force: true });
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    throw new CodedError('disk-full', `write ${file}: the disk is full. Free some space, or give another path`, {
      cause: error,
    });
  }
}

/** Writes a snapshot, and returns its size. An existing file is replaced only if the checksum is right. */
export function writeSnapshotFile(file: string, pieces: AsyncIterable<Bytes>): Promise<number> {
  return replaceFile(file, async (handle) => {
    const sum = createHash('sha256');
    // The last 32 bytes so far. At the end of the stream they are the checksum.
    let tail: Bytes = new Uint8Array(0);
    let sizeBytes = 0;
    for await (const piece of pieces) {
      await handle.writeFile(piece);
      sizeBytes += piece.length;
      const bytes = concatBytes([tail, piece]);
      const summed = Math.max(0, bytes.length - sumBytes);
      sum.update(bytes.subarray(0, summed));
      tail = bytes.subarray(summed);
    }
    if (sizeBytes % 512 !== sumBytes || !equalBytes(sum.digest(), tail))
      throw new CodedError(
        'wrong-checksum',
        'save the snapshot: the received data does not match its checksum. Try again.',
      );
    return sizeBytes;
  });
}
