import { persistentVolumesDirectory } from '@trireme/kubelet';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

/** A pod writes its time into both. A volume with only one of them is broken. */
export const dataFiles = ['table', 'log'] as const;

/** The data that a volume must have. */
export interface VolumeData {
  /** The times of its writes, the oldest first. */
  writes: number[];
  /** A pod has started without some writes, and no person has accepted that. */
  hasLostWrites?: boolean;
  /** The revision of the store from which on the cluster knows of the data. */
  knownAt: number;
  /** A restore or a recovery has taken the store back to before that revision. */
  isForgotten?: boolean;
  /** The same for its first pod. The cluster knows the data from `undelete` before that. */
  usedAt?: number;
  isUseForgotten?: boolean;
}

/** By the name of the volume. A volume is absent before its first pod, and after a person has given up its data. */
export type VolumeTruth = Map<string, VolumeData>;

export function volumePathOf({ disk }: Machine, name: string): string {
  return `${persistentVolumesDirectory({ rootDirectory: disk.kubeletRoot })}/${name}`;
}

/** The time of the last write in a directory. */
export function writeIn({ disk }: Machine, path: string): number | undefined {
  const text = disk.files.text(`${path}/${dataFiles[0]}`);
  return text === undefined ? undefined : Number(text);
}

/** The whole copies with data, the oldest first. */
function savedCopies({ storage }: World) {
  return (storage.repository?.snapshots ?? []).flatMap(({ listed: { id }, directory }) =>
    directory?.isWhole && directory.isFinished && directory.files.size > 0
      ? [{ id, volume: directory.name, write: Number(directory.files.get(dataFiles[0])) }]
      : [],
  );
}

export function lastSavedCopy(world: World, name: string) {
  return savedCopies(world).findLast(({ volume }) => volume === name);
}

/** Neither the store nor the repository says that the volume has ever had data. */
export function isUnknowable(world: World, name: string, { isForgotten }: VolumeData): boolean {
  return isForgotten === true && !lastSavedCopy(world, name);
}

/** Checks the directory on which a pod starts. */
export function checkPodStart(world: World, truth: VolumeTruth, machine: Machine, name: string, path: string): void {
  const missing = dataFiles.filter((file) => machine.disk.files.text(`${path}/${file}`) === undefined);
  const data = truth.get(name);
  const lastMs = data?.writes.at(-1);
  const foundMs = writeIn(machine, path) ?? 0;
  const start = `a pod starts on ${path} of ${machine.name}`;
  if (missing.length === 1) world.fail('copies-are-whole', `${start}, which lacks the file ${missing[0]}`);
  if (!data || lastMs === undefined) return;
  if (missing.length > 1 && isUnknowable(world, name, data)) return void truth.delete(name);
  if (missing.length > 1) world.fail('no-empty-start', `${start}, which is empty and once had data`);
  if (foundMs === lastMs) return;
  const saved = savedCopies(world).findLast(({ volume, write }) => volume === name && data.writes.includes(write));
  if (saved && foundMs < saved.write)
    world.fail('latest-is-newest', `${start}, with older data than the copy ${saved.id}`);
  // The copy from `undelete` is such a volume's empty state.
  data.hasLostWrites ||= !(data.isUseForgotten && foundMs === data.writes[0] && !lastSavedCopy(world, name));
  data.writes = [foundMs];
}

/** A person has decided that the volume has the files that are in its directory now. */
export function acceptFiles(truth: VolumeTruth, machine: Machine, name: string): void {
  const write = writeIn(machine, volumePathOf(machine, name));
  if (write === undefined) truth.delete(name);
  else truth.set(name, { knownAt: 0, ...truth.get(name), writes: [write], hasLostWrites: false });
}

/** The time of the oldest write that no copy has. */
export function oldestUnsavedData(world: World, { writes }: VolumeData): number | undefined {
  const saved = new Set(savedCopies(world).map(({ write }) => write));
  return writes[writes.findLastIndex((write) => saved.has(write)) + 1];
}
