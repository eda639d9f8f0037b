import { defaultHistoryLimits } from '@trireme/history-recorder';
import { zlibCodec } from '@trireme/history-recorder/node';
import type { StateLevel } from '@trireme/store';
import {
  createMemoryDisk,
  createSeededRandom,
  type MemoryDisk,
  type PeerNetwork,
  type SeededRandom,
} from '@trireme/testkit';
import type { AbstractBatchOperation } from 'abstract-level';
import { MemoryLevel } from 'memory-level';
import type { Machine } from '../world.ts';

const historyLimits = { ...defaultHistoryLimits, maxBytes: 64 * 2 ** 20 };

/** A machine with disk and database in memory. Both outlive the processes that use them. */
export function createMemoryMachine(
  id: bigint,
  deps: { readonly disk: MemoryDisk; readonly network: PeerNetwork; readonly random: SeededRandom },
): Machine {
  const { disk, network, random } = deps;
  const level = new MemoryLevel<Uint8Array, Uint8Array>({ keyEncoding: 'view', valueEncoding: 'view' });
  const historyDisk = createMemoryDisk();
  const ofHistory = createSeededRandom(Number(id));
  return {
    attach: (isAlive) => ({
      disk: disk.attach(),
      level: () => levelWithLifetime(level, isAlive),
      transport: network.connect(id),
      history: { disk: historyDisk.attach(), codec: zlibCodec, limits: historyLimits },
    }),
    crash() {
      disk.crash(random);
      historyDisk.crash(ofHistory);
      // Disconnects the dead process, so messages that it still sends are dropped.
      void network.connect(id).close();
    },
  };
}

/** The database as one process sees it. After the end of the process, calls have no effect and never settle. */
function levelWithLifetime(level: MemoryLevel<Uint8Array, Uint8Array>, isAlive: () => boolean): StateLevel {
  const never = new Promise<never>(() => undefined);
  const whileAlive = <T>(call: () => Promise<T>): Promise<T> => (isAlive() ? call() : never);
  const chain = (): unknown => {
    const chained = level.batch();
    const batch = {
      put(key: Uint8Array, value: Uint8Array) {
        chained.put(key, value);
        return batch;
      },
      write: () => whileAlive(() => chained.write()),
    };
    return batch;
  };
  type Operations = readonly AbstractBatchOperation<StateLevel, string | Uint8Array, Uint8Array>[];
  const face = {
    get: (key: Uint8Array) => whileAlive(() => level.get(key)),
    batch: (operations?: Operations, options?: object) =>
      operations ? whileAlive(() => level.batch(operations as never, options as never)) : chain(),
    clear: (range: Parameters<typeof level.clear>[0]) => whileAlive(() => level.clear(range)),
    getMany: (keys: Uint8Array[]) => whileAlive(() => level.getMany(keys)),
    getSync: (key: Uint8Array) => level.getSync(key),
    iterator: (range: Parameters<typeof level.iterator>[0]) => level.iterator(range ?? {}),
    keys: (range: Parameters<typeof level.keys>[0]) => level.keys(range ?? {}),
    snapshot: () => level.snapshot(),
    close: () => whileAlive(() => Promise.resolve()),
  };
  // The store uses only these calls.
  return face as unknown as StateLevel;
}
