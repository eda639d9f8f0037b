import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import {
  commandOfUnit,
  currentRelease,
  enableDurably,
  environmentText,
  hasSystemd,
  inheritedEnvironment,
  installationPaths,
  lastLogLines,
  releaseNamed,
  type ServicePart,
  serviceFiles,
  switchRelease,
  systemctl,
  unitFile,
  unitState,
} from '@trireme/adapter-installation';
import { endProcess, isRunning } from '@trireme/adapter-supervisor';
import { linkTarget, writeFileDurably } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { Time } from '@trireme/ports';
import type { PartPlace } from '@trireme/upgrade-api';
import { followsLink, planLinks, type UnitStart } from '../../plan-links.ts';
import type { Launcher } from './launcher.ts';
import { processOf, type RunningProcess, readRunningProcess, subcommands } from './running-process.ts';

export interface ServiceLaunch {
  /** The installed release that the part must start. */
  readonly release?: string;
  /** That release is on trial. */
  readonly isForward?: boolean;
  /** Absent: the unit starts an installed release already. */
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
          forth: { release, environment, unit: withRelease(unit, part) },
        };
      }
      const unit = readFileSync(files.unit, 'utf8');
      if (unitState(files.unitName).pid !== known?.pid || !/^KillMode=process$/m.test(unit))
        throw new CodedError(
          'foreign-unit',
          `take over the ${part}: it must be the main process of ${files.unitName}, with KillMode=process. Correct the unit, and start the ${part} with it`,
        );
      const forth = { release, isForward: true };
      // The link may already name the new release, if the machine's other part has it.
      if (startOf(part)) return { entry, back: { release: basename(dirname(dirname(entry))) }, forth };
      return { entry, back: { unit }, forth: { ...forth, unit: withRelease(unit, part) } };
    },
    nodeJsFile() {
      // An update of the system may have replaced the file.
      const file = linkTarget(`/proc/${processOf(place)?.pid}/exe`).replace(/ \(deleted\)$/, '');
      return existsSync(file) ? file : process.execPath;
    },
    programs: () => (['server', 'agent'] as const).flatMap((each) => commandOfUnit(unitOf(each) ?? '').slice(0, 1)),
    async stop() {
      if (existsSync(files.unit)) systemctl('stop', files.unitName);
      const known = processOf(place);
      if (known && isRunning(known)) await endProcess(time, known.pid, known.startMark, graceMs);
    },
    async start({ release, isForward = false, unit, environment }) {
      if (environment !== undefined && !existsSync(files.unit)) {
        mkdirSync(dirname(files.environment), { recursive: true, mode: 0o700 });
        writeFileDurably(files.environment, environment, 0o600);
      }
      if (release === undefined) writeUnit(part, unit);
      else startRelease(part, release, isForward, unit);
      if (environment !== undefined) enableDurably(files.unit, files.enabled);
      // Also if no unit has changed now: an earlier worker may have died before this call.
      systemctl('daemon-reload');
      systemctl('start', files.unitName);
    },
    crashes: () => unitState(files.unitName).restarts,
    lastLogLines: () => lastLogLines(files.unitName, 30),
  };
}

function unitOf(part: ServicePart): string | undefined {
  const { unit } = serviceFiles(part);
  return existsSync(unit) ? readFileSync(unit, 'utf8') : undefined;
}

/** Keeps the mode of an existing unit. A new one has the flags of a process, which may be secret. */
function writeUnit(part: ServicePart, text: string | undefined): void {
  const { unit } = serviceFiles(part);
  const mode = statSync(unit, { throwIfNoEntry: false })?.mode ?? 0o600;
  if (text !== undefined && text !== unitOf(part)) writeFileDurably(unit, text, mode & 0o777);
}

function startOf(part: ServicePart): UnitStart | undefined {
  const [command = ''] = commandOfUnit(unitOf(part) ?? '');
  if (command === installationPaths().serviceCommand) return followsLink;
  const { name, command: ofRelease } = releaseNamed(basename(dirname(command)));
  return command === ofRelease ? name : undefined;
}

/** `unit`: a new text for the part's own unit. */
function startRelease(part: ServicePart, release: string, isForward: boolean, unit: string | undefined): void {
  const links = { current: currentRelease()?.name, server: startOf('server'), agent: startOf('agent') };
  for (const step of planLinks(links, part, release, isForward)) {
    if (step.type === 'link') switchRelease(step.release);
    else {
      const text = (step.part === part ? unit : undefined) ?? unitOf(step.part) ?? '';
      writeUnit(step.part, withRelease(text, step.part, step.start));
    }
  }
}

/** Keeps the flags, and all that the operator has added to the unit. */
export function withRelease(unit: string, part: ServicePart, release: UnitStart = followsLink): string {
  const command = release === followsLink ? installationPaths().serviceCommand : releaseNamed(release).command;
  const start = new RegExp(`^ExecStart=.*?\\s${part}(?=\\s|$)`, 'm');
  if (!start.test(unit))
    throw new CodedError('foreign-unit', `change the unit of the ${part}: its ExecStart lacks the word "${part}"`);
  return unit.replace(start, `ExecStart=${command} ${part}`).replace(/^Environment="?TRIREME_ROOT=.*\n/m, '');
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
