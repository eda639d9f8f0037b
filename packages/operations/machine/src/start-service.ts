import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import {
  environmentText,
  inheritedEnvironment,
  installationPaths,
  lastLogLines,
  parseEnvironment,
  type ServicePart,
  serviceFiles,
  systemctl,
  unitFile,
  unitState,
  writeService,
} from '@trireme/adapter-installation';
import { createSystemTime } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { sleep } from '@trireme/ports';

export interface Service {
  readonly part: ServicePart;
  /** Absent: the token of an earlier `setup` stays. */
  readonly token: string | undefined;
  /** All else that the service reads at its start. A running service restarts only if something has changed. */
  readonly inputs: unknown;
  readonly shutdownMs?: number | undefined;
}

export function textOf(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** Writes and enables the unit, and starts it if necessary. Returns the wall time of the start, or 0 if it ran already. */
export function startService({ part, inputs, shutdownMs, ...service }: Service): number {
  const files = serviceFiles(part);
  const token = service.token ?? textOf(files.token)?.trim();
  const environment = environmentText({
    ...parseEnvironment(textOf(files.environment) ?? ''),
    ...inheritedEnvironment(process.env),
  });
  const unit = unitFile({
    part,
    command: [installationPaths().serviceCommand, part, ...(token ? ['--token-file', files.token] : [])],
    environment: {},
    environmentFile: files.environment,
    shutdownMs,
    revision: hash('sha256', JSON.stringify([inputs, environment, token])).slice(0, 12),
  });
  const isUnchanged = unit === textOf(files.unit);
  writeService(files, unit, environment, token);
  systemctl('daemon-reload');
  if (isUnchanged && unitState(files.unitName).pid) return 0;
  systemctl('stop', files.unitName);
  const startedMs = Date.now();
  systemctl('start', files.unitName);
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
