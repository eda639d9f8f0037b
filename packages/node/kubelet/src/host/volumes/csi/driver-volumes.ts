import { KeyedMutex } from '@trireme/async';
import { hasCode, messageOf } from '@trireme/base';
import type { DiskSpace, Logger, NodeFiles } from '@trireme/ports';
import { attachmentName } from '@trireme/rules/volumes';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../../identity.ts';
import { driverVolumeDirectory, type PodPaths } from '../../../pod-paths.ts';
import type { ObjectReader } from '../../object-reader.ts';
import { shareWithGroup } from '../share-with-group.ts';
import { VolumeError } from '../volume-plugin.ts';
import type { AttachedVolumes } from './attached-volumes.ts';
import type { DriverCalls, DriverTask } from './driver-calls.ts';
import type { DriverRegistry } from './driver-registry.ts';
import { type DriverVolume, lifecycleProblem, takesFsGroup } from './driver-volume.ts';
import type { StagedRecord, VolumeRecord, VolumeRecords } from './volume-records.ts';

/**
 * Volumes that storage drivers mount. Every call can be repeated, also by another kubelet: each step is recorded on disk before
 * the driver is asked for it.
 */
export interface DriverVolumes {
  /** Waits for the attachment of the volume, and mounts it for a pod. Resolves to its path on the node. */
  mount(pod: Pod, volume: DriverVolume): Promise<string>;
  /** Mounts the volume again if its driver asks for that, for example to get fresh tokens. */
  refresh(pod: Pod, volume: DriverVolume): Promise<void>;
  /** Grows the file system of a mounted volume, unless its driver has no such step. */
  expand(pod: Pod, volume: DriverVolume, requiredBytes: number): Promise<void>;
  /** The space in the volume at this path, as its driver reports it. */
  spaceOf(path: string): Promise<DiskSpace | undefined>;
  /** Releases the volume in this directory of a pod, and removes the directory. */
  unmount(directory: string): Promise<void>;
  /** Releases volumes that no pod of this node uses, after a failure or a restart. */
  releaseUnused(): Promise<void>;
}

export interface DriverVolumesDeps {
  readonly registry: DriverRegistry;
  readonly records: VolumeRecords;
  readonly attached: AttachedVolumes;
  readonly calls: DriverCalls;
  readonly objects: Pick<ObjectReader, 'storageDriver'>;
  readonly files: NodeFiles;
  readonly logger: Logger;
}

export function createDriverVolumes(deps: DriverVolumesDeps, nodeName: string, paths: PodPaths): DriverVolumes {
  const { registry, records, attached, calls, objects, files, logger } = deps;
  const mutex = new KeyedMutex();

  const mount = async (pod: Pod, volume: DriverVolume): Promise<string> => {
    const find = volume.lifecycle === 'Persistent' ? 'MountDevice' : 'SetUp';
    const task = await inStep(find, volume, taskFor(deps, pod, volume));
    const isAttached = volume.lifecycle === 'Persistent' && (task.settings?.spec.attachRequired ?? true);
    const attachmentID = isAttached ? attachmentName(volume.handle, volume.driver, nodeName) : undefined;
    const record = { ...recordOf(volume), attachmentID };
    const directory = driverVolumeDirectory(paths, podUid(pod), volume.name);
    const targetPath = `${directory}/mount`;
    // From now on the volume counts as used, so neither this kubelet nor the controller releases it.
    await mutex.run(keyOf(record), async () => {
      if (!(await records.read(directory))) await records.write(directory, record);
    });
    const publishContext = isAttached ? await inStep('WaitForAttach', volume, attached.whenAttached(record)) : {};
    await mutex.run(keyOf(record), async () => {
      await inStep('MountDevice', volume, stage(deps, { ...task, publishContext }, record));
      await records.write(directory, { ...record, published: 'true' });
      await inStep('SetUp', volume, calls.publish({ ...task, publishContext }, targetPath));
    });
    await inStep('SetUp', volume, applyGroup(files, task, targetPath));
    return targetPath;
  };

  /** The driver also gets the call if it was interrupted while it prepared the volume. */
  const unstageUnused = async (staged: StagedRecord): Promise<void> => {
    const { driverName, volumeHandle, directory } = staged;
    await mutex
      .run(keyOf(staged), async () => {
        // The end of a pod and the periodic clean-up can both have found the volume.
        if (!(await records.read(directory))) return;
        if ((await records.ofPods()).some((user) => keyOf(user) === keyOf(staged))) return;
        const request = { volumeId: volumeHandle, stagingTargetPath: `${directory}/globalmount` };
        await released(files, directory, registry.find(driverName).unstage(request));
        await files.remove(directory);
      })
      .catch((error: unknown) => {
        const details = { driver: driverName, volume: volumeHandle, error: messageOf(error) };
        logger.log('warn', 'releasing a volume failed and will be retried', details);
      });
  };

  return {
    mount,
    async refresh(pod, volume) {
      const settings = await objects.storageDriver(volume.driver);
      if (settings?.spec.requiresRepublish) await mount(pod, volume);
    },
    async expand(pod, volume, requiredBytes) {
      const task = await taskFor(deps, pod, volume);
      if (!task.driver.capabilities.has('EXPAND_VOLUME')) return;
      const path = `${driverVolumeDirectory(paths, podUid(pod), volume.name)}/mount`;
      await mutex.run(keyOf(recordOf(volume)), () => calls.expand(task, path, requiredBytes));
    },
    spaceOf: (path) => spaceOf(deps, path),
    async unmount(directory) {
      const record = await records.read(directory);
      if (!record) return files.remove(directory);
      const { driverName, volumeHandle, published } = record;
      await mutex.run(keyOf(record), async () => {
        if (published) {
          const request = { volumeId: volumeHandle, targetPath: `${directory}/mount` };
          await released(files, directory, registry.find(driverName).unpublish(request));
        }
        // Fails while something is mounted below, so it cannot remove data.
        await files.remove(directory);
      });
      const stagedDirectory = records.stagedDirectory(record);
      const staged = await records.read(stagedDirectory);
      if (staged) await unstageUnused({ ...staged, directory: stagedDirectory });
      await attached.reportInUse();
    },
    async releaseUnused() {
      for (const staged of await records.staged()) await unstageUnused(staged);
      await attached.reportInUse();
    },
  };
}

/**
 * A volume can be deleted before its node has released it. Its driver then refuses for good, and the volume would stay mounted
 * and attached. So the kubelet unmounts it.
 */
async function released(files: NodeFiles, directory: string, call: Promise<void>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!hasCode(error, 'not-found')) throw error;
    for (const mounted of await files.mountsBelow(directory)) await files.unmount(mounted);
  }
}

async function taskFor(
  { objects, registry, records }: DriverVolumesDeps,
  pod: Pod,
  volume: DriverVolume,
): Promise<DriverTask> {
  const settings = await objects.storageDriver(volume.driver);
  const problem = lifecycleProblem(volume, settings);
  if (problem !== undefined) {
    throw new Error(`kubernetes.io/csi: mounter.SetupAt failed to check volume lifecycle mode: ${problem}`);
  }
  const driver = registry.find(volume.driver);
  const isStaged = volume.lifecycle === 'Persistent' && driver.capabilities.has('STAGE_UNSTAGE_VOLUME');
  const stagingTargetPath = isStaged ? `${records.stagedDirectory(recordOf(volume))}/globalmount` : '';
  return { pod, volume, driver, settings, stagingTargetPath, publishContext: {} };
}

async function stage(
  { files, records, calls }: DriverVolumesDeps,
  task: DriverTask,
  record: VolumeRecord,
): Promise<void> {
  if (task.stagingTargetPath === '') return;
  await files.makeDirectory(task.stagingTargetPath, { mode: 0o750 });
  await records.write(records.stagedDirectory(record), record);
  await calls.stage(task);
}

async function applyGroup(
  files: NodeFiles,
  { pod, volume, driver, settings }: DriverTask,
  path: string,
): Promise<void> {
  const { fsGroup, fsGroupChangePolicy } = pod.spec.securityContext ?? {};
  if (fsGroup === undefined || driver.capabilities.has('VOLUME_MOUNT_GROUP')) return;
  if (takesFsGroup(volume, settings)) await shareWithGroup(files, path, fsGroup, fsGroupChangePolicy);
}

async function spaceOf({ records, registry }: DriverVolumesDeps, volumePath: string): Promise<DiskSpace | undefined> {
  const record = await records.read(volumePath.slice(0, volumePath.lastIndexOf('/')));
  if (!record) return undefined;
  const driver = registry.find(record.driverName);
  if (!driver.capabilities.has('GET_VOLUME_STATS')) return undefined;
  const usage = await driver.stats({ volumeId: record.volumeHandle, volumePath });
  const [bytes, inodes] = [usage.find(({ unit }) => unit === 'BYTES'), usage.find(({ unit }) => unit === 'INODES')];
  if (!bytes) return undefined;
  const { total: totalBytes, available: availableBytes } = bytes;
  return { totalBytes, availableBytes, inodes: inodes?.total ?? 0, inodesFree: inodes?.available ?? 0 };
}

const keyOf = ({ driverName, volumeHandle }: VolumeRecord): string => `${driverName}^${volumeHandle}`;

const recordOf = ({ driver, handle }: DriverVolume): VolumeRecord => ({ driverName: driver, volumeHandle: handle });

/** Names the failed step as upstream's events do. */
async function inStep<T>(step: string, { name }: DriverVolume, result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    const message = `MountVolume.${step} failed for volume "${name}" : ${messageOf(error)}`;
    throw new VolumeError('FailedMount', message, { cause: error });
  }
}
