import { hash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ServiceFiles } from '@trireme/adapter-installation';
import {
  environmentText,
  hasSystemd,
  inheritedEnvironment,
  installationPaths,
  lastLogLines,
  type ServicePart,
  serviceFiles,
  systemctl,
  unitFile,
  unitState,
  writeService,
} from '@trireme/adapter-installation';
import { programRoot, thisProgram } from '@trireme/adapter-supervisor';
import { createSystemTime } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { sleep } from '@trireme/ports';
import { ownRelease } from './keep-release.ts';

/** What a service changes: files below `root`, and systemd if it runs. */
export interface ServiceHost {
  readonly root: string;
  readonly isAdministrator: boolean;
  /** Undefined if systemd does not run, as in most containers. */
  readonly systemctl: ((...args: readonly string[]) => void) | undefined;
}

export function thisHost(): ServiceHost {
  return { root: '/', isAdministrator: process.getuid?.() === 0, systemctl: hasSystemd() ? systemctl : undefined };
}

export function requireAdministrator({ isAdministrator }: ServiceHost): void {
  if (!isAdministrator)
    throw new CodedError('not-root', 'change the services of this machine: this needs root. Use sudo');
}

export interface Service {
  readonly part: ServicePart;
  readonly dataDir: string;
  /** Without the token. `setup` has none, because it keeps them in the configuration file. */
  readonly flags?: readonly string[];
  readonly token: string | undefined;
  /** Variables beside those that the service inherits from this process. */
  readonly variables?: Readonly<Record<string, string>>;
  /** All else that the service reads at its start. With it, a running service restarts only if something has changed. */
  readonly inputs?: unknown;
  readonly shutdownMs?: number | undefined;
}

export function textOf(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** The unit starts the installed release if that is this program, and otherwise this program where it is. */
export function serviceTexts(
  { root }: ServiceHost,
  { part, dataDir, flags = [], token, variables, inputs, shutdownMs }: Service,
): { readonly files: ServiceFiles; readonly unit: string; readonly environment: string } {
  const files = serviceFiles(part, root);
  const environment = environmentText({ ...variables, ...inheritedEnvironment(process.env) });
  const isInstalled = ownRelease(root) !== undefined;
  const { node, args } = thisProgram();
  const program = isInstalled ? [installationPaths(root).serviceCommand] : [node, ...args];
  const unit = unitFile({
    part,
    command: [...program, part, ...flags, ...(token ? ['--token-file', files.token] : [])],
    environment: isInstalled
      ? {}
      : { TRIREME_ROOT: programRoot(), MALLOC_ARENA_MAX: process.env.MALLOC_ARENA_MAX ?? '2' },
    environmentFile: files.environment,
    data: { directory: dataDir, mountPoint: mountPointOf(dataDir) },
    shutdownMs,
    ...(inputs !== undefined && {
      revision: hash('sha256', JSON.stringify([inputs, environment, token])).slice(0, 12),
    }),
  });
  return { files, unit, environment };
}

/** The path need not exist. */
function mountPointOf(path: string): string {
  if (!existsSync(path)) return mountPointOf(dirname(path));
  const real = realpathSync(path);
  return real === '/' || statSync(real).dev !== statSync(dirname(real)).dev ? real : mountPointOf(dirname(real));
}

/** Writes and enables the unit, and starts it if necessary. Returns the wall time of the start, or 0 if there was none. */
export function startService(host: ServiceHost, service: Service, { start = true } = {}): number {
  const { files, unit, environment } = serviceTexts(host, service);
  const isUnchanged = service.inputs !== undefined && unit === textOf(files.unit);
  writeService(files, unit, environment, service.token);
  host.systemctl?.('daemon-reload');
  if (!host.systemctl || !start || (isUnchanged && unitState(files.unitName).pid)) return 0;
  host.systemctl('stop', files.unitName);
  const startedMs = Date.now();
  host.systemctl('start', files.unitName);
  return startedMs;
}

const pollMs = 500;
const logLines = 12;

/**
 * Waits until `problem` finds none. Throws 'service-fails' if the service ends twice meanwhile, and 'timeout' after the time; both
 * with the end of its log.
 */
export async function waitForService(
  part: ServicePart,
  timeoutMs: number,
  problem: () => Promise<string | undefined>,
  note: (text: string) => void,
): Promise<void> {
  const time = createSystemTime();
  const { unitName } = serviceFiles(part);
  const deadlineMs = time.monotonic() + timeoutMs;
  const before = unitState(unitName).restarts;
  const failure = (code: string, what: string): CodedError => {
    const log = lastLogLines(unitName, logLines).map((line) => `  ${line}\n`);
    const next = `Correct the cause and run ./trireme setup again. The whole log: journalctl -u ${unitName}`;
    return new CodedError(code, `${unitName} ${what}. The end of its log:\n${log.join('')}${next}`);
  };
  for (let round = 1; ; round++) {
    const found = await problem();
    note(found ?? '');
    if (found === undefined) return;
    if (round % 4 === 0 && unitState(unitName).restarts >= before + 2) throw failure('service-fails', 'keeps ending');
    if (time.monotonic() > deadlineMs) throw failure('timeout', `is not ready in time (${found}), and keeps trying`);
    await sleep(time, pollMs);
  }
}
