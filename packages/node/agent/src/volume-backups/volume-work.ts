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
}

const askMs = 5000;
const what = 'ask for the backups of volumes';

export function createVolumeWork(timers: Timers, transport: HttpTransport): VolumeWork {
  let last: VolumeBackupAnswer = {};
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
      const answer = await withTimeout(timers, askMs, request, () => {
        throw new CodedError('not-ready', `${what}: no server answers`);
      });
      last = { ...answer, ...(answer.work && { work: { ...answer.work, intervalMs: answer.intervalMs } }) };
      return last;
    },
    last: () => last,
  };
}
