import { CodedError } from '@trireme/base';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { markerPathOf, type VolumeDisk } from './volume-disk.ts';

/**
 * For a PersistentVolume that an administrator has made from a path of the node. Throws if the path had files, and is now absent or
 * another, empty directory: that is how a disk looks that is not mounted. Any other change of the path is the administrator's.
 */
export async function guardOwnPath(disk: VolumeDisk, { metadata }: PersistentVolume, path: string): Promise<void> {
  const id = metadata.uid ?? '';
  // Under the uid, because a PersistentVolume that was created again can name another path.
  const name = `path-${id}`;
  const [marker, directory] = [await disk.marker(name), await disk.look(path)];
  if (marker?.hasFiles && (!directory || (directory.isEmpty && directory.stamp !== marker.stamp)))
    throw new CodedError(
      'no-volume',
      `The data of ${path} is missing. Mount its disk, or put the directory back. To start again without the data, run on the node: rm ${markerPathOf(disk.pathOf(name))}`,
    );
  if (!directory) return;
  const { stamp, parentStamp, isEmpty } = directory;
  if (marker?.stamp !== stamp || marker.hasFiles === isEmpty)
    await disk.mark(name, { id, formerIds: [], stamp, parentStamp, hasFiles: !isEmpty });
}
