import { equalJson } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { sleep, type Time } from '@trireme/ports';
import { attachmentVolumeName } from '@trireme/rules/volumes';
import { nodes } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { callApi } from '../../call-api.ts';
import type { ObjectReader } from '../../object-reader.ts';
import { sharedRuns } from '../../shared-runs.ts';
import type { VolumeRecord, VolumeRecords } from './volume-records.ts';

/** The volumes that a controller attaches to this node. */
export interface AttachedVolumes {
  /** Reports the volumes that this node uses. The controller does not detach them. */
  reportInUse(): Promise<void>;
  /** Waits until the volume is attached. Resolves to the driver's data about the attachment. */
  whenAttached(record: VolumeRecord): Promise<Readonly<Record<string, string>>>;
}

export interface AttachedVolumesDeps {
  readonly client: ApiClient;
  readonly objects: Pick<ObjectReader, 'attachment'>;
  readonly records: VolumeRecords;
  readonly currentNode: () => Node | undefined;
  readonly time: Time;
}

/** Afterwards the pod gets an event, and its worker tries again. */
const waitMs = 10_000;
const pollMs = 250;

export function createAttachedVolumes(deps: AttachedVolumesDeps, nodeName: string): AttachedVolumes {
  const { client, objects, records, currentNode, time } = deps;
  let reported: { readonly node: string | undefined; readonly volumes: readonly string[] } | undefined;

  const report = sharedRuns(async () => {
    const all = [...(await records.ofPods()), ...(await records.staged())].filter(({ attachmentID }) => attachmentID);
    const volumesInUse = [...new Set(all.map(nameOf))].sort();
    const node = currentNode();
    // The Node object can be new.
    const known = reported?.node === node?.metadata.uid ? reported?.volumes : node?.status?.volumesInUse;
    if (equalJson(known ?? [], volumesInUse)) return;
    const patch = { type: 'merge', body: { status: { volumesInUse } } } as const;
    await callApi(time, 'report the volumes in use', (signal) =>
      client.resource(nodes).patch({ name: nodeName }, patch, { subresource: 'status', signal }),
    );
    reported = { node: node?.metadata.uid, volumes: volumesInUse };
  });

  const readNode = (): Promise<Node> =>
    callApi(time, 'read the node', (signal) => client.resource(nodes).get({ name: nodeName }, { signal }));

  return {
    reportInUse: report,
    async whenAttached(record) {
      const { attachmentID = '', volumeHandle } = record;
      await report();
      for (const endMs = time.monotonic() + waitMs; ; await sleep(time, pollMs)) {
        const attachment = await objects.attachment(attachmentID);
        if (attachment?.metadata.deletionTimestamp) throw new Error('volume attachment is being deleted');
        if (attachment?.status?.attached) {
          // The controller removes a volume from this list before it detaches it, unless the node uses the volume.
          const { status } = await readNode();
          if (status?.volumesAttached?.some(({ name }) => name === nameOf(record))) {
            return attachment.status.attachmentMetadata ?? {};
          }
        }
        const problem = attachment?.status?.attachError?.message;
        if (problem) throw new Error(problem);
        if (time.monotonic() >= endMs) {
          throw new Error(`volume ${volumeHandle} is not attached for volume attachment ${attachmentID}`);
        }
      }
    },
  };
}

const nameOf = ({ volumeHandle, driverName }: VolumeRecord): string => attachmentVolumeName(volumeHandle, driverName);
