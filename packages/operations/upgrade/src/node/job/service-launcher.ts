import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import {
  commandOfUnit,
  environmentText,
  hasSystemd,
  inheritedEnvironment,
  installationPaths,
  lastLogLines,
  type ServicePart,
  serviceFiles,
  switchRelease,
  systemctl,
  unitFile,
  unitState,
} from '@trireme/adapter-installation';
import { endProcess, isRunning } from '@trireme/adapter-supervisor';
import { writeFileDurably } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { Time } from '@trireme/ports';
import type { PartPlace } from '@trireme/upgrade-api';
import type { Launcher } from './launcher.ts';
import { processOf, type RunningProcess, readRunningProcess, subcommands } from './running-process.ts';

export interface ServiceLaunch {
  /** The installed release that the link "current" must name. */
  readonly release?: string;
  /** Absent: the unit starts that link, and stays as it is. */
  readonly unit?: string;
  /** The variables of a process that was started by hand. */
  readonly environment?: string;
}

const graceMs = 30_000;

/** A part that was started by hand becomes a service, also if it goes back. */
export function createServiceLauncher(time: Time, place: PartPlace): Launcher<ServiceLaunch> {
  const part = subcommands[place.role];
  const files = serviceFiles(part);
  return {
    root: '/',
    async describe({ name: release }) {
      const known = processOf(place);
      const running = readRunningProcess(known, part);
      const entry = resolve(running.workingDirectory, running.command.at(-1) ?? '');
      if (!existsSync(files.unit)) {
        const environment = environmentText(inheritedEnvironment(running.env));
        const unit = unitOfProcess(part, running, files.environment);
        return {
          entry,
          back: { unit, environment },
          forth: { release, environment, unit: withCurrentRelease(unit, part) },
        };
      }
      const unit = readFileSync(files.unit, 'utf8');
      if (unitState(files.unitName).pid !== known?.pid || !/^KillMode=process$/m.test(unit))
        throw new CodedError(
          'foreign-unit',
          `take over the ${part}: it must be the main process of ${files.unitName}, with KillMode=process. Correct the unit, and start the ${part} with it`,
        );
      // The link may already name the new release, if the machine's other part has it.
      if (commandOfUnit(unit)[0] === installationPaths().serviceCommand)
        return { entry, back: { release: basename(dirname(dirname(entry))) }, forth: { release } };
      return { entry, back: { unit }, forth: { release, unit: withCurrentRelease(unit, part) } };
    },
    async stop() {
      if (existsSync(files.unit)) systemctl('stop', files.unitName);
      const known = processOf(place);
      if (known && isRunning(known)) await endProcess(time, known.pid, known.startMark, graceMs);
    },
    async start({ release, unit, environment }) {
      const isNew = !existsSync(files.unit);
      if (release !== undefined) switchRelease(release);
      if (isNew && environment !== undefined) {
        mkdirSync(dirname(files.environment), { recursive: true, mode: 0o700 });
        writeFileDurably(files.environment, environment, 0o600);
      }
      if (unit !== undefined) {
        writeFileDurably(files.unit, unit, 0o600);
        systemctl('daemon-reload');
      }
      if (isNew) systemctl('enable', files.unitName);
      systemctl('start', files.unitName);
    },
    crashes: () => unitState(files.unitName).restarts,
    lastLogLines: () => lastLogLines(files.unitName, 30),
  };
}

/** Keeps the flags, and all that the operator has added to the unit. */
export function withCurrentRelease(unit: string, part: ServicePart): string {
  const start = new RegExp(`^ExecStart=.*?\\s${part}(?=\\s|$)`, 'm');
  if (!start.test(unit))
    throw new CodedError('foreign-unit', `change the unit of the ${part}: its ExecStart lacks the word "${part}"`);
  return unit
    .replace(start, `ExecStart=${installationPaths().serviceCommand} ${part}`)
    .replace(/^Environment="?TRIREME_ROOT=.*\n/m, '');
}

export function unitOfProcess(
  part: ServicePart,
  { command, flags, env, workingDirectory, cgroups }: RunningProcess,
  environmentFile: string,
): string {
  const owner = /\/system\.slice\/([^/\n]+\.service)$/m.exec(cgroups)?.[1];
  if (owner && env.SYSTEMD_EXEC_PID)
    throw new CodedError(
      'foreign-unit',
      `take over the ${part}: it runs in ${owner}. Rename that unit to trireme-${part}.service`,
    );
  // A machine that has joined needs no token, and a unit must not show one.
  const isToken = (at: number): boolean =>
    flags[at] === '--token' || (flags[at] === '--token-file' && flags[at + 1] === '-');
  const kept = flags.filter((flag, at) => !isToken(at) && !isToken(at - 1) && !/^--token(=|-file=-$)/.test(flag));
  const environment = env.TRIREME_ROOT ? { TRIREME_ROOT: env.TRIREME_ROOT } : {};
  const unit = unitFile({ part, command: [...command, part, ...kept], environment, environmentFile });
  // Flags can have relative paths. The directory may be a checkout that is deleted later.
  return unit.replace('\nKillMode=', () => `\nWorkingDirectory=-${workingDirectory.replaceAll('%', '%%')}\nKillMode=`);
}

/** Call it before anything is installed. */
export function requireServices(): void {
  if (process.getuid?.() !== 0)
    throw new CodedError('not-root', 'change the services of this machine: this needs root. Use sudo');
  if (!hasSystemd())
    throw new CodedError(
      'no-systemd',
      'restart the server or agent: systemd does not run here. Restart it yourself: docs/guides/upgrades.md#without-systemd',
    );
}
