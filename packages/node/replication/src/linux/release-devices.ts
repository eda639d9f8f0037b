import { runCommand } from '@trireme/adapter-system';
import { messageOf } from '@trireme/base';
import { type DeviceNote, readDeviceNotes, removeDeviceNote } from './copy-notes.ts';
import { abort, drbdsetup } from './drbd-commands.ts';
import { removeHandler, resourceOf } from './drbd-host.ts';
import { devicePathOf, unmount } from './file-system.ts';
import { readDevice } from './proc-drbd.ts';

/**
 * Unmounts and stops all replicated volumes of this machine, after its pods and its agent have stopped. Their data stays. Without
 * this, a volume freezes when the network goes down, and the shutdown hangs. Returns the failures.
 */
export async function releaseDevices(): Promise<readonly string[]> {
  const notes = readDeviceNotes();
  const results = await Promise.all(
    notes.map((note) =>
      release(note).then(
        () => [],
        (error) => [`${note.volume}: ${messageOf(error)}`],
      ),
    ),
  );
  if (results.flat().length === 0) removeHandler();
  return results.flat();
}

async function release({ minor, link, mounts }: DeviceNote): Promise<void> {
  if (readDevice(minor)?.isFrozen) await abort(minor, link, mounts);
  // Also the mounts of subPaths.
  await runCommand('umount', ['--all-targets', devicePathOf(minor)]);
  for (const path of mounts) await unmount(path);
  // If the peer is primary, DRBD first marks this disk as outdated. So the peer goes on, also without a server.
  await drbdsetup('down', resourceOf(minor));
  removeDeviceNote(minor);
}
