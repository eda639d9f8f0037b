/** The history's ports on Node.js. */
import zlib from 'node:zlib';
import { CodedError, messageOf } from '@trireme/base';
import type { Codec } from '../ports.ts';

const gzipMark = 0x1f;
const maxChunkBytes = 256 * 1024;

/** Zstandard, or gzip in a Node.js without it, where only clusters in memory run. Both notice damage. */
export const zlibCodec: Codec = {
  compress(bytes) {
    if (!zlib.zstdCompressSync) return zlib.gzipSync(bytes, { level: 1 });
    const { ZSTD_c_compressionLevel, ZSTD_c_checksumFlag } = zlib.constants;
    const params = { [ZSTD_c_compressionLevel]: 1, [ZSTD_c_checksumFlag]: 1 };
    return zlib.zstdCompressSync(bytes, { params, pledgedSrcSize: bytes.length });
  },
  decompress(bytes) {
    const options = { chunkSize: Math.max(1024, Math.min(maxChunkBytes, bytes.length * 16)) };
    try {
      const { buffer, byteOffset, length } = (bytes[0] === gzipMark ? zlib.gunzipSync : zlib.zstdDecompressSync)(
        bytes,
        options,
      );
      // Not a Buffer, whose `slice` does not copy.
      return new Uint8Array(buffer, byteOffset, length);
    } catch (cause) {
      throw new CodedError('damaged', `read the history: ${messageOf(cause)}`, { cause });
    }
  },
  checksum: (bytes) => zlib.crc32(bytes),
};
