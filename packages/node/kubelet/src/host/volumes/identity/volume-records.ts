import { isStatus } from '@trireme/api-machinery';
import type { ApiClient } from '@trireme/client';
import type { Timers } from '@trireme/ports';
import { persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { callApi } from '../../call-api.ts';

/** The PersistentVolumes of this node. Both calls throw if no server answers. */
export interface VolumeRecords {
  /** Undefined if it does not exist, or is not for this node to read. */
  read(name: string): Promise<PersistentVolume | undefined>;
  /** Sets annotations; null removes one. Resolves to false if the server lets no node do that, as those of 0.3. */
  write(volume: PersistentVolume, annotations: Readonly<Record<string, string | null>>): Promise<boolean>;
}

export function createVolumeRecords(client: ApiClient, time: Timers): VolumeRecords {
  const volumes = client.resource(persistentvolumes);
  return {
    read: (name) =>
      callApi(time, `read the volume ${name}`, (signal) => volumes.get({ name }, { signal })).catch((error: unknown) =>
        isStatus(error, 'NotFound') || isStatus(error, 'Forbidden') ? undefined : Promise.reject(error),
      ),
    write: ({ metadata: { name, uid } }, annotations) =>
      callApi(time, `record the identity of the volume ${name}`, (signal) =>
        volumes.patch({ name }, { type: 'merge', body: { metadata: { uid, annotations } } }, { signal }),
      ).then(
        () => true,
        (error: unknown) => (isStatus(error, 'Forbidden') ? false : Promise.reject(error)),
      ),
  };
}
