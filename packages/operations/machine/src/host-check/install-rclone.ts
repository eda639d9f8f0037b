import { execFile } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { promisify } from 'node:util';
import { runCommand } from '@trireme/adapter-system';

const directory = '/usr/local/lib/trireme-tests/rclone';

/** The tests use rclone as an S3 server. Debian's is too old for that, so it comes from conda-forge. Throws without micromamba. */
export async function installRclone(): Promise<void> {
  if ((await runCommand('rclone', ['serve', 's3', '--help'])).stdout.includes('--auth-key')) return;
  const args = ['create', '--yes', '--quiet', '--prefix', directory, '--channel', 'conda-forge', 'rclone>=1.65'];
  await promisify(execFile)('micromamba', args, { timeout: 600_000 });
  symlinkSync(`${directory}/bin/rclone`, '/usr/local/bin/rclone');
}
