import { existsSync } from 'node:fs';
import type { ServicePart } from '@trireme/adapter-installation';
import {
  environmentText,
  hasSystemd,
  inheritedEnvironment,
  removeService,
  type ServiceFiles,
  serviceFiles,
  systemctl,
  unitFile,
  writeService,
} from '@trireme/adapter-installation';
import { programRoot, thisProgram } from '@trireme/adapter-supervisor';
import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import type { Command } from 'commander';
import type { InstallOptions } from './command-options.ts';
import { serviceFlags } from './service-flags.ts';

/** What the commands change: files below `root`, and systemd if it runs. */
export interface ServiceHost {
  readonly root: string;
  readonly isAdministrator: boolean;
  /** Undefined if systemd does not run, as in most containers. */
  readonly systemctl: ((...args: readonly string[]) => void) | undefined;
  readonly say: (text: string) => void;
}

export function thisHost(): ServiceHost {
  return {
    root: '/',
    isAdministrator: process.getuid?.() === 0,
    systemctl: hasSystemd() ? systemctl : undefined,
    say: (text) => void process.stdout.write(withCommandName(text)),
  };
}

export async function installService(
  host: ServiceHost,
  program: Command,
  part: ServicePart,
  given: readonly string[],
  options: InstallOptions,
): Promise<void> {
  const { flags, token, shutdownMs } = await serviceFlags(program, part, given);
  const files = serviceFiles(part, host.root);
  const self = thisProgram();
  const unit = unitFile({
    part,
    command: [self.node, ...self.args, part, ...flags, ...(token ? ['--token-file', files.token] : [])],
    environment: { TRIREME_ROOT: programRoot(), MALLOC_ARENA_MAX: process.env.MALLOC_ARENA_MAX ?? '2' },
    environmentFile: files.environment,
    shutdownMs,
  });
  if (options.print) return host.say(unit);
  requireAdministrator(host);
  // npm may empty its cache at any time, and the service would lose its program.
  if (programRoot().includes('/_npx/'))
    throw new CodedError(
      'not-installed',
      `install a service: ${programRoot()} is in the cache of npx, which npm may delete. Run npm install -g first`,
    );
  if (programRoot().startsWith('/var/tmp/trireme-programs-'))
    throw new CodedError(
      'not-installed',
      `install a service: the system may delete ${programRoot()}. Set TRIREME_PROGRAM_DIR to a directory that stays, or use ./trireme setup`,
    );
  writeService(files, unit, environmentText(inheritedEnvironment(process.env)), token);
  host.systemctl?.('daemon-reload');
  if (host.systemctl && options.start) host.systemctl('restart', files.unitName);
  host.say(installedText(host, files, options));
}

export function uninstallService(host: ServiceHost, part: ServicePart): void {
  requireAdministrator(host);
  const files = serviceFiles(part, host.root);
  if (!existsSync(files.unit))
    throw new CodedError('no-service', `remove the service: ${part} has none (${files.unit} does not exist)`);
  host.systemctl?.('stop', files.unitName);
  removeService(files);
  host.systemctl?.('daemon-reload');
  const rest = part === 'agent' ? ' Pods on this node continue to run until the next boot.' : '';
  host.say(`Removed the service ${files.unitName}. Its data is kept.${rest}\n`);
}

function installedText(
  { systemctl: control }: ServiceHost,
  { unit, unitName }: ServiceFiles,
  { start }: InstallOptions,
) {
  if (!control)
    return `Wrote ${unit}. systemd does not run here, so the service starts when a machine with this file boots.\n`;
  const when = start ? 'runs, and starts at each boot' : 'starts at the next boot';
  return `The service ${unitName} ${when}. Its log: journalctl -u ${unitName}\n`;
}

function requireAdministrator({ isAdministrator }: ServiceHost): void {
  if (!isAdministrator)
    throw new CodedError('not-root', 'change the services of this machine: this needs root. Use sudo');
}
