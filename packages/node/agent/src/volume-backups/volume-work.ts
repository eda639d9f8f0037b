import { isStatus } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { CodedError } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type VolumeBackupAnswer, volumeBackupPath } from '@trireme/membership';
import type { HttpTransport, Timers } from '@trireme/ports';

/** The volumes that the cluster wants this node to back up. */
export interface VolumeWork {
  /** Throws if no member answers. */
  ask(): Promise<VolumeBackupAnswer>;
  last(): VolumeBackupAnswer;
  /** Whether the volume came to this node while this agent ran. Only then can it have no former data that the node has forgotten. */
  isNew(name: string): boolean;
}

const askMs = 5000;
const what = 'ask for the backups of volumes';

export function createVolumeWork(timers: Timers, transport: HttpTransport): VolumeWork {
  let last: VolumeBackupAnswer = {};
  let atStart: ReadonlySet<string> | undefined;
  const request = (signal: AbortSignal): Promise<VolumeBackupAnswer> =>
    requestJson<VolumeBackupAnswer>(transport, { what, method: 'GET', path: volumeBackupPath, signal }).catch(
      (error) => {
        // Members of 0.1 and 0.2 have no backups.
        if (isStatus(error, 'NotFound')) return {};
        throw error;
      },
    );
  return {
    async ask() {
      last = await withTimeout(timers, askMs, request, () => {
        throw new CodedError('not-ready', `${what}: no server answers`);
      });
      if (last.intervalMs !== undefined) atStart ??= new Set(last.work?.volumes.map(({ name }) => name));
      return last;
    },
    last: () => last,
    isNew: (name) => atStart?.has(name) === false,
  };
}
