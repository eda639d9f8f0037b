import { signal } from '@preact/signals';
import { readHost } from '../api/request.ts';
import type { ClusterStatus } from '../model/control-plane.ts';
import { refreshes } from './cluster.ts';
import { isLost } from './connection.ts';
import { type Loaded, useLoad } from './use-load.ts';

const isAnswered = signal(false);

/** True once the host has reported on the members: the cluster is a Trireme, and the user may ask. */
export const maySeeControlPlane = (): boolean => isAnswered.value;

/** The present state of members, backups and certificates. It is read every minute, because the host asks every machine. */
export function useStatus(): Loaded<ClusterStatus> {
  return useLoad(
    'status',
    async (signal) => {
      const status = await readHost<ClusterStatus>('./status', { signal });
      isAnswered.value = true;
      return status;
    },
    `${Math.floor(refreshes.value / 6)} ${isLost.value}`,
  );
}
