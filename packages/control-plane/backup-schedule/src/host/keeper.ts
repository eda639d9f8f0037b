import { hasCode, messageOf, minuteMs } from '@trireme/base';
import type { BackupSetup, Passphrase } from '@trireme/membership';
import { sleep } from '@trireme/ports';
import { isReadOnly, keysOf } from '../backup-setup.ts';
import { newestBefore, planBackups, type ScheduleFacts } from '../plan-backups.ts';
import { lastRehearsal, type RehearsalRecord, rehearsalDueMs } from '../rehearsal.ts';
import { type BackupCommands, backupCommands } from './commands.ts';
import { createMemberBackups, type MemberBackups, type ProblemStep, requireAccess } from './member-backups.ts';
import { checkRepository } from './open-repository.ts';
import type { KeeperOptions, KeeperPorts, RepositoryAccess } from './ports.ts';
import { copiedMs, copy, originOf, prune, rehearse, save } from './steps.ts';

export interface BackupKeeper extends BackupCommands {
  /** Saves, copies, prunes and rehearses until the signal aborts. A failure is logged, reported and tried again. */
  run(signal: AbortSignal): Promise<void>;
  /** Call it when the setup has changed. Otherwise the keeper notices within a minute. */
  wake(): void;
  report(): BackupReport;
  /** Undefined without a repository. */
  access(): Promise<RepositoryAccess | undefined>;
  passphrase(): Passphrase & { readonly former: readonly string[] };
}

/** What this member knows. */
export interface BackupReport {
  readonly lastMs: number | undefined;
  /** Since the start. */
  readonly failures: { readonly save: number; readonly copy: number };
  readonly problems: ReadonlyMap<ProblemStep, string>;
  readonly isRotating: boolean;
  readonly repository:
    | {
        readonly sinceMs: number;
        /** The first attempt since the start to open it has not ended. */
        readonly isUnchecked: boolean;
        readonly copiedMs: number | undefined;
        readonly rehearsal: RehearsalRecord | undefined;
        readonly rehearsalDueMs: number;
      }
    | undefined;
}

type Step = 'open' | 'copy' | 'save' | 'rehearse';

interface Schedule {
  /** On the monotonic clock. */
  readonly notBeforeMs: Record<Step, number>;
  readonly failures: { save: number; copy: number };
  /** The setup and the store's id at the last turn, as JSON. */
  setup: string;
  isOpen: boolean;
  wasOpen?: true;
}

/** After the start and after a failure. A server that crashes again and again then does not replace its good backups. */
const longestPauseMs = 5 * minuteMs;
/** So that `status` knows of a missing repository long before the next copy, and soon knows that it is back. */
const openEveryMs = { whileOpen: 10 * minuteMs, afterFailure: 30_000 };
const failed = { open: 'use the repository', copy: 'copy a backup', save: 'save a backup', rehearse: 'rehearse' };

export function createBackupKeeper(ports: KeeperPorts, options: KeeperOptions): BackupKeeper {
  const backups = createMemberBackups(ports, options);
  const ending = new AbortController();
  let waiting = new AbortController();
  const notBeforeMs = { open: 0, copy: 0, save: 0, rehearse: 0 };
  const schedule: Schedule = { notBeforeMs, failures: { save: 0, copy: 0 }, setup: '', isOpen: false };
  const commands = backupCommands(backups, ending.signal);
  return {
    ...commands,
    async resume() {
      await commands.resume();
      // Until the next backup, "latest" is one of the former cluster.
      notBeforeMs.save = 0;
      waiting.abort();
    },
    saveNow: () => commands.saveNow().then(() => waiting.abort()),
    wake: () => waiting.abort(),
    async run(signal) {
      const end = (): void => {
        ending.abort();
        waiting.abort();
      };
      signal.addEventListener('abort', end);
      notBeforeMs.save = pauseEnd(backups, longestPauseMs);
      notBeforeMs.rehearse = pauseEnd(backups, longestPauseMs);
      while (!signal.aborted) {
        waiting = new AbortController();
        const waitMs = await backups
          .inTurn(() => takeStep(backups, schedule, signal))
          .catch((error: unknown) => {
            ports.logger.log('warn', 'cannot plan the backups, retrying', { error: messageOf(error) });
            return openEveryMs.afterFailure;
          });
        if (waitMs > 0) await sleep(ports.time, waitMs, waiting.signal);
      }
    },
    report: () => reportOf(backups, schedule),
    access: async () => backups.inForce().repository && requireAccess(backups),
    passphrase() {
      const setup = backups.inForce();
      return { ...keysOf(setup, options.derived).passphrase, former: setup.formerPassphrases ?? [] };
    },
  };
}

/** At random, so that the members of one machine do not work at the same time. */
function pauseEnd({ time, random, intervalMs }: MemberBackups, longestMs: number): number {
  return time.monotonic() + Math.min(intervalMs || longestMs, longestMs) * (1 + random.float() / 4);
}

function rehearsalOf({ rehearsal, time }: MemberBackups, repository: NonNullable<BackupSetup['repository']>) {
  const last = lastRehearsal(rehearsal, repository);
  return { rehearsal: last, rehearsalDueMs: rehearsalDueMs(last, repository.sinceMs, time.now()) };
}

function reportOf(backups: MemberBackups, { failures, wasOpen }: Schedule): BackupReport {
  const setup = backups.inForce();
  const { repository } = setup;
  return {
    lastMs: newestBefore(backups.takenAtMs, backups.time.now()),
    failures,
    problems: backups.problems,
    isRotating: setup.retiring !== undefined,
    repository: repository && {
      sinceMs: repository.sinceMs,
      isUnchecked: !wasOpen && !backups.problems.has('open'),
      copiedMs: copiedMs(backups, setup),
      ...rehearsalOf(backups, repository),
    },
  };
}

async function readFacts(backups: MemberBackups, schedule: Schedule): Promise<ScheduleFacts> {
  const { time, intervalMs, problems } = backups;
  // Without a majority, the steps that need the flags report that.
  await backups.shareFlags().catch(() => undefined);
  backups.rehearsal = await backups.rehearsals.read().catch(() => backups.rehearsal);
  const storeId = await backups.store.id();
  const setup = backups.inForce();
  const { repository } = setup;
  const text = JSON.stringify({ ...setup, storeId, repository: { ...repository, sinceMs: 0 } });
  if (text !== schedule.setup) {
    Object.assign(schedule, { setup: text, isOpen: false });
    Object.assign(schedule.notBeforeMs, { open: 0, copy: 0 });
    for (const step of ['open', 'copy', 'owner'] as const) problems.delete(step);
  }
  const inMs = (step: Step): number => schedule.notBeforeMs[step] - time.monotonic();
  backups.takenAtMs = backups.files.times();
  const facts = { nowMs: time.now(), intervalMs, takenAtMs: backups.takenAtMs, savePauseMs: inMs('save') };
  if (!repository) return facts;
  if (!schedule.isOpen) return { ...facts, openInMs: inMs('open') };
  const { saved } = backups.noted();
  const usableMs = saved?.origin === originOf(setup, storeId) ? saved.takenAtMs : undefined;
  const rehearseInMs = Math.max(inMs('rehearse'), rehearsalOf(backups, repository).rehearsalDueMs - facts.nowMs);
  return {
    ...facts,
    openInMs: inMs('open'),
    copy: isReadOnly(setup, storeId)
      ? undefined
      : { usableMs, copiedMs: copiedMs(backups, setup), pauseMs: inMs('copy') },
    rehearseInMs: backups.store.isLeader() ? rehearseInMs : undefined,
  };
}

/** Returns how long to wait before the next step. */
async function takeStep(backups: MemberBackups, schedule: Schedule, signal: AbortSignal): Promise<number> {
  const { time, logger } = backups;
  const { notBeforeMs } = schedule;
  const step = planBackups(await readFacts(backups, schedule));
  if (step.type === 'wait') return step.ms;
  const { type } = step;
  try {
    if (type === 'open') {
      schedule.isOpen = false;
      await checkRepository(backups, signal);
      schedule.isOpen = true;
      schedule.wasOpen = true;
      notBeforeMs.open = time.monotonic() + openEveryMs.whileOpen;
    } else await { save, copy, rehearse }[type](backups, signal);
  } catch (error) {
    if (signal.aborted) return 0;
    notBeforeMs[type] = pauseEnd(backups, type === 'open' ? openEveryMs.afterFailure : longestPauseMs);
    // Opening the repository finds the cause and its remedy.
    if (type === 'copy') notBeforeMs.open = 0;
    if (type !== 'rehearse') {
      schedule.failures[type === 'save' ? 'save' : 'copy']++;
      backups.problems.set(type, messageOf(error));
    }
    // A repository that is back gets its copy at once.
    if (type === 'open') {
      notBeforeMs.copy = 0;
      backups.problems.delete('copy');
    }
    logger.log('error', `cannot ${failed[type]}, retrying later`, { error: messageOf(error) });
    return 0;
  }
  if (type === 'copy' && backups.store.isLeader())
    await prune(backups, signal).catch((error: unknown) => {
      if (signal.aborted) return;
      // A prune needs the repository for itself, and copies of other machines often run.
      if (hasCode(error, 'locked')) logger.log('info', 'the repository is in use, pruning after the next copy');
      else logger.log('warn', 'cannot prune the repository this time', { error: messageOf(error) });
    });
  return 0;
}
