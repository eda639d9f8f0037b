import { renameSync, truncateSync, writeFileSync } from 'node:fs';
import { eventually, run } from '@trireme/programs';

// A machine's disk as an ext4 image, so that a power cut loses the writes that were not synced. Only the machine mounts it: a mount
// on the real machine would be copied into each new mount namespace, and stay alive there.

/** Where the machine mounts its image. */
export const imageMount = '/run/disk';

/** The file is sparse. An upgrade asks for 1 GiB of free space. */
const imageBytes = 6 * 2 ** 30;

/** Creates an image with the files of `directory`. */
export async function createImage(image: string, directory: string): Promise<void> {
  const part = `${image}.part`;
  writeFileSync(part, '');
  truncateSync(part, imageBytes);
  await output('mkfs.ext4', '-q', '-E', 'lazy_itable_init=1,lazy_journal_init=1', '-d', directory, part);
  renameSync(part, image);
}

// The ioctl is EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. It would stop any ext4, so the script first proves that the open
// directory is on the image's loop device.
const shutdown = `
my ($path, $device) = @ARGV;
open(my $directory, '<', $path) or die "open $path: $!";
die "$path is not on $device" unless -b $device && (stat $directory)[0] == (stat $device)[6];
my $flags = pack('L', 2);
ioctl($directory, 0x8004587d, $flags) or die "shut down $path: $!";`;

/** Stops the file system of the image, mounted at `path`, without writing its cache or its journal. */
export async function dropUnsyncedWrites(image: string, path: string): Promise<void> {
  await output('perl', '-e', shutdown, path, await loopDeviceOf(image));
}

/** The kernel unmounts some time after the last process has ended. An earlier mount would get the stopped file system again. */
export async function untilUnmounted(image: string): Promise<void> {
  await eventually(`${image} is unmounted`, async () => (await loopDeviceOf(image)) === '' || undefined);
}

function loopDeviceOf(image: string): Promise<string> {
  return output('losetup', '--noheadings', '--output', 'NAME', '--associated', image);
}

async function output(program: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(program, args);
  if (code !== 0) throw new Error(`${program} ended with ${code}: ${stderr}`);
  return stdout.trim();
}
