import { existsSync } from 'node:fs';
import { createNodeDisk } from '@trireme/adapter-disk';
import { createHeapGauge } from '@trireme/adapter-system';
import type { PeerTransport } from '@trireme/ports';
import type { MemberDeps } from '@trireme/store';
import { hasLog } from '@trireme/store';
import { createPlatformSha256 } from './platform-sha256.ts';
import { stateDatabase } from './state-database.ts';
import type { StoreMetrics } from './store-metrics.ts';

export interface StoreDirectories {
  readonly log: string;
  readonly state: string;
  /** What an operator can do if the state cannot be opened, in sentences for the error message. */
  readonly remedy: string;
}

/** The store's ports on a real machine: directories on disk, the platform's SHA-256, and measurements for /metrics. */
export async function storeOnDisk(
  { log, state, remedy }: StoreDirectories,
  transport: PeerTransport,
  { synced, measures }: StoreMetrics,
): Promise<Omit<MemberDeps, 'time' | 'random' | 'logger' | 'id' | 'peers' | 'options'>> {
  return {
    disk: await createNodeDisk(log, { synced }),
    ...stateDatabase(state, remedy),
    transport,
    createSha256: createPlatformSha256,
    measures,
    ...heapShortage(),
  };
}

export async function hasLogIn(logDirectory: string): Promise<boolean> {
  return existsSync(logDirectory) && hasLog(await createNodeDisk(logDirectory));
}

/**
 * Tells the store when the JavaScript heap is nearly full. It then refuses writes, because Node.js ends a process without free
 * heap, and the process would fail again after each restart.
 */
function heapShortage(): Pick<MemberDeps, 'shortage'> {
  const gauge = createHeapGauge();
  return {
    shortage() {
      const { shortage } = gauge;
      return (
        shortage &&
        `This member is almost out of memory: ${shortage.usedMb} of ${shortage.limitMb} MB are in use. Delete keys in small ` +
          'batches, compact, and disarm the alarm; or start the member with a larger heap, for example TRIREME_HEAP_MB=8000.'
      );
    },
  };
}
