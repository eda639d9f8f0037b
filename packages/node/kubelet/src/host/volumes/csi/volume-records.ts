import { fromUtf8, isJsonObject, utf8 } from '@trireme/base';
import type { NodeFiles } from '@trireme/ports';
import { hexHash } from '@trireme/rules/volumes';
import { driverVolumeDirectory, type PodPaths, podsDirectory, stagedVolumesDirectory } from '../../../pod-paths.ts';

/**
 * What the node must remember about a volume of a storage driver, so that a later kubelet can release it. The file and its
 * fields are upstream's, so that another kubelet can take over the node.
 */
export interface VolumeRecord {
  readonly driverName: string;
  readonly volumeHandle: string;
  /** The VolumeAttachment. Absent if the driver does not attach volumes to nodes. */
  readonly attachmentID?: string | undefined;
  /** Set before the driver is asked to mount the volume for the pod. */
  readonly published?: 'true' | undefined;
}

/** `directory`: the directory with the record. */
export type StagedRecord = VolumeRecord & { readonly directory: string };

/** The disk is the only memory of volumes, so nothing is lost with a restart in the middle of a step. */
export interface VolumeRecords {
  /** Undefined if the directory has no record. */
  read(directory: string): Promise<VolumeRecord | undefined>;
  write(directory: string, record: VolumeRecord): Promise<void>;
  /** The records of volumes that pods use. */
  ofPods(): Promise<readonly VolumeRecord[]>;
  /** The records of volumes that drivers prepared for the node, with their directories. */
  staged(): Promise<readonly StagedRecord[]>;
  /** The directory of a volume that a driver prepares for all pods of the node. */
  stagedDirectory(volume: VolumeRecord): string;
}

const maxRecordBytes = 65_536;

export function createVolumeRecords(files: NodeFiles, paths: PodPaths): VolumeRecords {
  const fileOf = (directory: string): string => `${directory}/vol_data.json`;

  const read = async (directory: string): Promise<VolumeRecord | undefined> => {
    const bytes = await files.readFile(fileOf(directory), maxRecordBytes);
    if (!bytes) return undefined;
    const found: unknown = JSON.parse(fromUtf8(bytes));
    if (isJsonObject(found) && typeof found.driverName === 'string' && typeof found.volumeHandle === 'string') {
      return found as unknown as VolumeRecord;
    }
    throw new Error(`read ${fileOf(directory)}: it names no driver and volume`);
  };

  const readAll = async (root: string): Promise<readonly StagedRecord[]> => {
    const found = (await files.list(root)).map(async (name) => {
      const record = await read(`${root}/${name}`);
      return record ? [{ ...record, directory: `${root}/${name}` }] : [];
    });
    return (await Promise.all(found)).flat();
  };

  return {
    read,
    write: (directory, record) =>
      files.writeFile(fileOf(directory), utf8(`${JSON.stringify(record)}\n`), { mode: 0o600 }),
    async ofPods() {
      const uids = await files.list(podsDirectory(paths));
      return (await Promise.all(uids.map((uid) => readAll(driverVolumeDirectory(paths, uid, '').slice(0, -1))))).flat();
    },
    async staged() {
      const root = stagedVolumesDirectory(paths);
      const drivers = await files.list(root);
      return (await Promise.all(drivers.map((driver) => readAll(`${root}/${driver}`)))).flat();
    },
    stagedDirectory: ({ driverName, volumeHandle }) =>
      `${stagedVolumesDirectory(paths)}/${driverName}/${hexHash(volumeHandle)}`,
  };
}
