import { mkdir, rm, rmdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isMountPoint } from '@trireme/adapter-node-os';
import { mustRun, runCommand } from '@trireme/adapter-system';

const unlimited = { timeoutMs: 0 };
/** A bit in the exit code of e2fsck. */
const errorsLeft = 4;

export const devicePathOf = (minor: number): string => `/dev/drbd${minor}`;

/** Creates ext4 unless the device has it. Like a volume of the class standard, it is empty and open to all users. */
export async function format(device: string): Promise<void> {
  // blkid answers "nothing found" also for a device that it cannot read.
  const magic = await mustRun('od', ['-An', '-tx1', '-j1080', '-N2', device], unlimited);
  if (magic.trim() !== '53 ef')
    await mustRun(
      'mkfs.ext4',
      ['-qF', '-T', 'default', '-m', '0', '-e', 'remount-ro', '-E', 'nodiscard', device],
      unlimited,
    );
  // initdb and others refuse a directory with lost+found.
  await mustRun('debugfs', ['-w', '-f', '-', device], { ...unlimited, stdin: 'rmdir lost+found\nsif / mode 040777\n' });
}

/** Linux lets one node mount an ext4 at several paths, so each pod gets a mount of its own. */
export async function mountFileSystem(
  device: string,
  path: string,
  options: readonly string[],
  isFirst: boolean,
): Promise<void> {
  if (!(await isMountPoint(path))) {
    const checked = isFirst ? await runCommand('e2fsck', ['-p', device], unlimited) : undefined;
    if (checked && checked.code < 64 && checked.code & errorsLeft)
      throw new Error(`the file system is damaged. Run 'e2fsck ${device}' on the node: ${checked.stdout}`);
    await mkdir(path, { recursive: true, mode: 0o750 });
    const shared = ['rw', ...options.filter((option) => option !== 'ro')];
    await mustRun('mount', ['-t', 'ext4', '-o', shared.join(), device, path], unlimited);
  }
  if (options.includes('ro')) await mustRun('mount', ['-o', 'remount,bind,ro', path]);
}

export async function mountDevice(device: string, path: string): Promise<void> {
  if (await isMountPoint(path)) return;
  await mkdir(dirname(path), { recursive: true, mode: 0o750 });
  await writeFile(path, '', { flag: 'a', mode: 0o600 });
  await mustRun('mount', ['--bind', device, path]);
}

export async function unmount(path: string): Promise<void> {
  if (await isMountPoint(path)) await mustRun('umount', [path], unlimited);
  // This also ends the copies of the mount in other namespaces, which would keep the device open.
  await rmdir(path).catch(() => rm(path, { force: true }));
}

export async function growFileSystem(device: string): Promise<void> {
  await mustRun('resize2fs', [device], unlimited);
}
