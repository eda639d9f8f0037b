import { existsSync } from 'node:fs';
import {
  dataDirectoryOf,
  forgetData,
  removeService,
  type ServicePart,
  serviceFiles,
} from '@trireme/adapter-installation';
import { programRoot } from '@trireme/adapter-supervisor';
import { CodedError } from '@trireme/base';
import { ownRelease, refuseOtherRelease } from './keep-release.ts';
import { findEarlierStart } from './machine-parts.ts';
import { requireAdministrator, type Service, type ServiceHost, serviceTexts, startService } from './start-service.ts';

export { type ServiceHost, thisHost } from './start-service.ts';

export interface ServiceRequest extends Service {
  /** The user's arguments, for messages. */
  readonly line: string;
  readonly allowsOtherRelease?: boolean | undefined;
  readonly print: boolean;
  readonly start: boolean;
}

/** The step of `setup` that starts a service, alone: it copies no program, and waits for nothing. Returns the text for the user. */
export function installService(host: ServiceHost, request: ServiceRequest): string {
  const { part, dataDir, start } = request;
  const { files, unit } = serviceTexts(host, request);
  if (request.print) return unit;
  requireAdministrator(host);
  const dataDirs = [dataDir, dataDirectoryOf('server'), dataDirectoryOf('agent')];
  refuseOtherRelease({ dataDirs, starts: [findEarlierStart(part, dataDir, host.root)] }, request, host.root);
  if (!ownRelease(host.root)) requireLastingPlace(programRoot());
  startService(host, request, { start });
  if (!host.systemctl)
    return `Wrote ${files.unit}. systemd does not run here, so the service starts when a machine with this file boots.\n`;
  const when = start ? 'runs, and starts at each boot' : 'starts at the next boot';
  return `The service ${files.unitName} ${when}. Its log: journalctl -u ${files.unitName}\n`;
}

export function uninstallService(host: ServiceHost, part: ServicePart): string {
  requireAdministrator(host);
  const files = serviceFiles(part, host.root);
  if (!existsSync(files.unit))
    throw new CodedError('no-service', `remove the service: ${part} has none (${files.unit} does not exist)`);
  host.systemctl?.('stop', files.unitName);
  forgetData(part, host.root);
  removeService(files);
  host.systemctl?.('daemon-reload');
  const rest = part === 'agent' ? ' Pods on this node continue to run until the next boot.' : '';
  return `Removed the service ${files.unitName}. Its data is kept.${rest}\n`;
}

function requireLastingPlace(directory: string): void {
  const problem = directory.includes('/_npx/')
    ? `${directory} is in the cache of npx, which npm may delete. Run npm install -g first`
    : directory.startsWith('/var/tmp/trireme-programs-') &&
      `the system may delete ${directory}. Set TRIREME_PROGRAM_DIR to a directory that stays, or use ./trireme setup`;
  if (problem) throw new CodedError('not-installed', `install a service: ${problem}`);
}
