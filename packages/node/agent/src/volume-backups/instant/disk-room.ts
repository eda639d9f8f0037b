import { statfs } from 'node:fs/promises';
import { CodedError } from '@trireme/base';
import { type EvictionPolicy, thresholdAmount } from '@trireme/kubelet';

/** Of the disk. It covers the writes between two looks. */
const marginShare = 0.02;

/** Throws 'no-room' if this much more would bring the disk near a threshold at which the kubelet evicts pods. */
export async function requireRoom(
  { thresholds }: EvictionPolicy,
  directory: string,
  bytes = 0,
  files = 0,
): Promise<void> {
  const disk = await statfs(directory);
  const reserve = (suffix: string, capacity: number): number => {
    const own = thresholds.filter(({ signal }) => signal.endsWith(suffix));
    return capacity * marginShare + Math.max(0, ...own.map(({ value }) => thresholdAmount(value, capacity)));
  };
  const lackingBytes = bytes + reserve('fs.available', disk.blocks * disk.bsize) - disk.bavail * disk.bsize;
  if (lackingBytes > 0)
    throw new CodedError('no-room', `${directory} needs ${Math.ceil(lackingBytes / 2 ** 20)} MiB more of free space`);
  // btrfs counts no inodes.
  if (disk.files > 0 && disk.ffree - files < reserve('fs.inodesFree', disk.files))
    throw new CodedError('no-room', `${directory} has too few free inodes`);
}
