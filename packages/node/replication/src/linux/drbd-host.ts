import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand, writeFileAtomically } from '@trireme/adapter-system';

/** For all that ends with a boot. One kernel has one DRBD, so a machine has one such directory. */
export const runDirectory = '/run/trireme-drbd';

export const resourceOf = (minor: number): string => `trireme-${minor}`;

/** While this file exists, the handler answers that the peer is outdated. */
export const grantFileOf = (minor: number): string => join(runDirectory, `${minor}.granted`);

/**
 * The kernel starts this program in place of drbdadm. For fence-peer, 4 means "the peer is outdated", and 1 keeps the device frozen.
 * No other code may come out: 3, 5 and 7 would let the device write without the mark.
 */
const handler = `#!/bin/sh
minor=\${2##*-}
case $2 in
  trireme-*) ;;
  minor-*) [ -e "${runDirectory}/$minor.json" ] || exec drbdadm "$@" ;;
  *) exec drbdadm "$@" ;;
esac
[ "$1" = fence-peer ] || exit 0
until [ -e "${runDirectory}/$minor.granted" ]; do
  grep -q "^ *$minor: cs:.* s.....$" /proc/drbd || exit 1
  sleep 0.5
done
exit 4
`;

/** Why this machine can hold no copies, with the remedy. Loads the kernel's module. */
export async function drbdProblem(): Promise<string | undefined> {
  const hasTools = (await runCommand('drbdmeta', [])).code !== 127;
  const loaded = existsSync('/proc/drbd')
    ? { code: 0 }
    : await runCommand('modprobe', [...(hasTools ? [] : ['--dry-run']), 'drbd']);
  if (loaded.code !== 0)
    return `the kernel lacks the module drbd. Ubuntu has it in the package linux-modules-extra, Debian in its own kernels, and RHEL has none${hasTools ? '' : '. The package drbd-utils is needed too'}`;
  if (!hasTools) return 'the package drbd-utils is not installed';
  const version = /^version: (\S+)/.exec(readFileSync('/proc/drbd', 'latin1'))?.[1] ?? 'of an unknown version';
  if (!version.startsWith('8.4.'))
    return `the kernel has loaded DRBD ${version}. Use the module 8.4 that comes with Linux`;
  if ((await runCommand('drbdsetup', ['show', 'all'])).code !== 0)
    return "DRBD does not answer. It works only in the machine's own network, so not on the nodes of 'trireme up'";
  return (await runCommand('mkfs.ext4', ['-V'])).code === 0 ? undefined : 'the package e2fsprogs is not installed';
}

/** Makes the kernel call our handler, which passes the events of other resources on to drbdadm. */
export function installHandler(directory: string): void {
  // The kernel takes a path of at most 79 characters, and /run may forbid programs.
  const [script, link] = [join(directory, 'handler'), join(runDirectory, 'handler')];
  mkdirSync(runDirectory, { recursive: true, mode: 0o700 });
  if (!existsSync(script) || readFileSync(script, 'utf8') !== handler) writeFileAtomically(script, handler, 0o700);
  rmSync(`${link}.new`, { force: true });
  symlinkSync(script, `${link}.new`);
  renameSync(`${link}.new`, link);
  writeFileSync(handlerParameter, link);
}

export function removeHandler(): void {
  if (existsSync(runDirectory) && existsSync(handlerParameter)) writeFileSync(handlerParameter, '/sbin/drbdadm');
  rmSync(runDirectory, { recursive: true, force: true });
}

const handlerParameter = '/sys/module/drbd/parameters/usermode_helper';
