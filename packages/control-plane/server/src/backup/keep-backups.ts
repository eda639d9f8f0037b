import { mkdir, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { createRestic } from '@trireme/adapter-restic';
import { namesIn, readJsonFile, writeFileAtomically } from '@trireme/adapter-system';
import { formatBytes } from '@trireme/adapter-terminal';
import { copiesToForget } from '@trireme/backup-schedule';
import { CodedError, invariant, messageOf } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import { sleep, type World } from '@trireme/ports';
import type { Member } from '@trireme/store';
import type { Identity } from '../identify.ts';
import type { ServerOptions } from '../server-options.ts';
import { backupFileName, backupFilesIn } from './backup-files.ts';
import { type BackupSettings, backupSettingsOf } from './backup-settings.ts';
import { backupsToPrune, neededBytes, newestBefore, planBackups } from './plan-backups.ts';
import { prepareRepository } from './repository.ts';
import { type BackupJob, saveInChild } from './save-in-child.ts';

export interface ScheduleDeps extends World {
  readonly store: Pick<Member, 'status' | 'isLeader'>;
  readonly metrics: Metrics;
  readonly settings: BackupSettings;
  readonly member: Pick<BackupJob, 'dataDir' | 'clusterName' | 'server'> & { readonly name: string };
  /** Undefined without a repository. */
  readonly repositoryUrl: string | undefined;
}

/** The last backup that reached the repository. */
interface CopyRecord {
  readonly url: string;
  readonly takenAtMs: number;
}

/** After the start and after a failure. A server that crashes again and again then does not replace its good backups. */
const longestPauseMs = 300_000;

/** `server`: the URL of this very member. */
export function scheduleOf(
  { time, random, logger }: World,
  options: ServerOptions,
  identity: Identity,
  { store, metrics }: Pick<ScheduleDeps, 'store' | 'metrics'>,
  server: string,
): ScheduleDeps {
  const { name, clusterName } = identity.record;
  const member = { name, clusterName, dataDir: options.dataDir, server };
  const settings = backupSettingsOf(options, identity);
  return { time, random, logger, store, metrics, settings, member, repositoryUrl: options.backupRepository };
}

/** Saves, prunes and copies backups until the signal aborts. A failure is logged, counted and tried again. */
export async function keepBackups(deps: ScheduleDeps, signal: AbortSignal): Promise<void> {
  const { time, random, logger, store, settings, repositoryUrl: url } = deps;
  const { intervalMs } = settings;
  const recordFile = join(deps.member.dataDir, 'backup-copy.json');
  const record = readJsonFile<CopyRecord>(recordFile);
  const state = { takenAtMs: timesOf(settings), copiedMs: record?.url === url ? record?.takenAtMs : undefined };
  const failures = addMetrics(deps, state);
  if (intervalMs === 0) return;
  // At random, so that the members of one machine do not work at the same time.
  const pauseEnd = (): number => time.monotonic() + Math.min(intervalMs, longestPauseMs) * (1 + random.float() / 4);
  const notBeforeMs = { save: pauseEnd(), copy: 0 };
  let isPrepared = false;
  while (!signal.aborted) {
    state.takenAtMs = timesOf(settings);
    const mustPrepare = !isPrepared && store.isLeader();
    const copy =
      url === undefined ? undefined : { ...state, mustPrepare, pauseMs: notBeforeMs.copy - time.monotonic() };
    const step = planBackups({
      ...state,
      nowMs: time.now(),
      intervalMs,
      savePauseMs: notBeforeMs.save - time.monotonic(),
      copy,
    });
    const part = step.type === 'save' ? 'save' : 'copy';
    try {
      if (step.type === 'wait') await sleep(time, step.ms, signal);
      else if (step.type === 'save') await save(deps, signal);
      else {
        await copyOut(deps, step.type === 'copy' ? step.takenAtMs : undefined, signal);
        isPrepared = true;
        if (step.type !== 'copy') continue;
        state.copiedMs = step.takenAtMs;
        writeFileAtomically(recordFile, JSON.stringify({ url, takenAtMs: step.takenAtMs }), 0o600);
      }
    } catch (error) {
      if (signal.aborted) return;
      notBeforeMs[part] = pauseEnd();
      failures.of(part).add(1);
      logger.log('error', `cannot ${part} a backup, retrying later`, { error: messageOf(error) });
    }
  }
}

function timesOf({ directory, series }: BackupSettings): readonly number[] {
  return backupFilesIn(directory).flatMap((file) => (file.series === series ? [file.takenAtMs] : []));
}

function pathOf({ directory, series }: BackupSettings, takenAtMs: number): string {
  return join(directory, backupFileName(series, takenAtMs));
}

function addMetrics(
  { metrics, time, settings, repositoryUrl }: ScheduleDeps,
  state: { readonly takenAtMs: readonly number[]; readonly copiedMs: number | undefined },
) {
  const seconds = (name: string, help: string, readMs: () => number | undefined): void =>
    metrics.reading(`trireme_backup_${name}_seconds`, help, 'gauge', () => (readMs() ?? 0) / 1000);
  seconds('interval', 'Time between scheduled backups; 0 if they are off.', () => settings.intervalMs);
  seconds(
    'last_success_timestamp',
    'When the newest verified backup of this member was taken; 0 if there is none.',
    () => newestBefore(state.takenAtMs, time.now()),
  );
  if (repositoryUrl !== undefined)
    seconds(
      'last_copy_timestamp',
      'When the newest backup that reached the repository was taken; 0 if none has.',
      () => state.copiedMs,
    );
  const failures = metrics.counter('trireme_backup_failures_total', 'Scheduled backups and copies that failed.', [
    'step',
  ]);
  for (const step of ['save', 'copy']) failures.of(step);
  return failures;
}

async function save({ time, logger, store, settings, member }: ScheduleDeps, signal: AbortSignal): Promise<void> {
  const { directory, series, keep } = settings;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  for (const name of namesIn(directory))
    if (name.endsWith('.part') && name.replace(/-\w+\.tar\.age\.part$/, '') === series) await rm(join(directory, name));
  for (const place of [directory, member.dataDir]) await requireRoom(place, neededBytes(store.status().dataBytes));
  const file = pathOf(settings, time.now());
  await saveInChild({ ...member, file, passphrase: settings.passphrase() }, signal);
  logger.log('info', 'saved a backup', { file });
  for (const ms of backupsToPrune(timesOf(settings), keep, time.now())) await rm(pathOf(settings, ms), { force: true });
}

async function requireRoom(directory: string, bytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(directory);
  if (bavail * bsize >= bytes) return;
  throw new CodedError(
    'disk-full',
    `${directory} has ${formatBytes(bavail * bsize)} free, and a backup needs ${formatBytes(bytes)}. Free some space, or lower --backup-keep and delete old backups`,
  );
}

/** Without a backup, only prepares the repository. The leader alone creates and prunes it. */
async function copyOut(deps: ScheduleDeps, takenAtMs: number | undefined, signal: AbortSignal): Promise<void> {
  const { logger, store, settings } = deps;
  const repository = settings.repository();
  invariant(repository, 'the plan copies only to a repository');
  await prepareRepository(repository, settings.passphrase().text, { mayCreate: store.isLeader(), signal });
  if (takenAtMs === undefined) return;
  const restic = createRestic(repository, { cacheDirectory: settings.cacheDirectory, signal });
  const file = pathOf(settings, takenAtMs);
  await restic.saveFile(
    file,
    { host: settings.host, tags: { member: deps.member.name.replaceAll(',', '_') } },
    (await stat(file)).size,
  );
  logger.log('info', 'copied a backup', { file, repository: repository.url });
  if (!store.isLeader()) return;
  const copies = await restic.snapshots(settings.host, { withIncomplete: true });
  const ids = copiesToForget(copies, settings.keep, deps.time.now()).map(({ id }) => id);
  await restic.forget(settings.host, ids).catch((error: unknown) => {
    if (!signal.aborted) logger.log('warn', 'cannot prune the repository this time', { error: messageOf(error) });
  });
}
