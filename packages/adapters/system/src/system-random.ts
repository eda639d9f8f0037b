import { randomBytes, randomFillSync } from 'node:crypto';
import type { Random } from '@trireme/ports';

/** The bytes that are fetched at once: a call of the operating system costs more than a thousand bytes. */
const poolBytes = 4096;

/** Random numbers from the operating system, suitable for secrets. */
export function createSystemRandom(): Random {
  const pool = new Uint8Array(poolBytes);
  let used = poolBytes;
  const take = (length: number): Uint8Array<ArrayBuffer> => {
    if (length > poolBytes / 4) return new Uint8Array(randomBytes(length));
    if (used + length > poolBytes) {
      randomFillSync(pool);
      used = 0;
    }
    const taken = pool.slice(used, used + length);
    // Nothing else may learn a secret from the pool.
    pool.fill(0, used, used + length);
    used += length;
    return taken;
  };
  return {
    // Reading `.buffer` of a small array would move it off the heap.
    float: () => take(4).reduce((sum, byte) => sum * 256 + byte, 0) / 0x1_0000_0000,
    bytes: take,
  };
}
