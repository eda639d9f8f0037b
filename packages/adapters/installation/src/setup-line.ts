import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { withCommandName } from '@trireme/adapter-terminal';
import { flagsFor } from '@trireme/settings';
import { dataDirectoryOf } from './config-file.ts';
import { installationPaths } from './releases.ts';

const calledAs = (): string => withCommandName('./trireme');

/**
 * Records how the user called the program in the directory `source`: `./trireme`, `trireme` or an npx command. An installed
 * release is not recorded, because a new machine does not have its command yet.
 */
export function recordFirstCommand(source: string, root = '/'): void {
  const { releases, firstCommand } = installationPaths(root);
  if (dirname(source) !== releases) writeFileSync(firstCommand, `${calledAs()}\n`, { flush: true });
}

/** The flags that join the cluster at this address, with a token on standard input. */
export function joinFlags(address: string): string {
  return flagsFor('server', { join: [address], tokenFile: '-' }).join(' ');
}

/** The flag that a command line for a server in this directory needs, after a space. Empty for the machine's own directory. */
export function dataDirFlag(dataDir = dataDirectoryOf('server')): string {
  return dataDir === dataDirectoryOf('server') ? '' : ` ${flagsFor('server', { dataDir }).join(' ')}`;
}

/** The line that joins a new machine. It calls the program as the user did on this machine, with sudo if the user needs it. */
export function setupLine(token: string, address: string, root = '/', verb = 'setup'): string {
  const { firstCommand } = installationPaths(root);
  const command = existsSync(firstCommand) ? readFileSync(firstCommand, 'utf8').trim() : calledAs();
  return `echo ${token} | ${process.env.SUDO_USER ? 'sudo ' : ''}${command} ${verb} ${joinFlags(address)}`;
}
