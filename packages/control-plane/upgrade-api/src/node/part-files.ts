import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { installedReleases } from '@trireme/adapter-installation';
import { entryIn, isRunning, readVersion, spawnDetached, startMarkOf, thisProgram } from '@trireme/adapter-supervisor';
import { readJsonFile, syncDirectory, writeFileDurably } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { Time } from '@trireme/ports';
import type { Change, Goal, Job, NodeJs, Order, PartPlace, PartState } from '../messages.ts';
import type { PowerGoal } from '../power-messages.ts';

export const thisNodeJs: NodeJs = { version: process.versions.node, platform: `${process.platform}-${process.arch}` };

/** The files of upgrades in the directory of a member or node. */
export function upgradeFiles(partDirectory: string) {
  const directory = join(partDirectory, 'upgrade');
  return {
    directory,
    /** Written by the process that starts a worker, and `result` by the worker. */
    job: join(directory, 'job.json'),
    result: join(directory, 'result.json'),
    /** A list of `Change`, each with the commands for both directions. */
    changes: join(directory, 'changes.json'),
    archive: join(directory, 'program.tgz'),
    nodeJs: join(directory, 'nodejs'),
    /** A worker holds its lock. */
    lock: join(directory, 'worker.lock'),
    /** The progress of an upgrade that this machine drives. */
    progress: join(directory, 'progress.json'),
    /** The state of a driver that reboots its own machine. */
    reboot: join(directory, 'reboot.json'),
    log: join(partDirectory, 'logs', 'upgrade.log'),
  } as const;
}

/** The argument of the command `upgrade-worker`. */
export type WorkerTask =
  /** `isAfterBoot`: the machine has booted while this order ran. */
  | { readonly type: 'job'; readonly place: PartPlace; readonly order: Order; readonly isAfterBoot?: boolean }
  /** `place.source` is the new program. */
  | { readonly type: 'drive'; readonly place: PartPlace; readonly goal: Goal }
  /** Without a goal, the driver continues after the reboot of its own machine. */
  | { readonly type: 'power'; readonly place: PartPlace; readonly goal?: PowerGoal };

interface WorkerProcess {
  readonly pid: number;
  readonly startMark: string;
}

type JobResult = Pick<Job, 'id' | 'state' | 'problem'>;

/** Starts this program as a process that outlives the caller, and the restarts that it causes. */
export function startWorker(time: Time, task: WorkerTask): WorkerProcess {
  const { directory, log: logFile } = upgradeFiles(task.place.directory);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  syncDirectory(task.place.directory);
  const { node: command, args } = thisProgram();
  const spec = { name: 'upgrade', command, args: [...args, 'upgrade-worker', JSON.stringify(task)], logFile };
  const pid = spawnDetached(spec, time, () => undefined);
  const startMark = pid && startMarkOf(pid);
  if (!pid || !startMark)
    throw new CodedError('no-worker', `start the worker of the upgrade: it ended at once. See ${logFile}`);
  return { pid, startMark };
}

/** Throws 'busy' while another order runs. */
export function startJob(time: Time, place: PartPlace, order: Order): void {
  const last = readJob(place.directory);
  if (last?.id === order.id) return;
  if (last?.state === 'running')
    throw new CodedError('busy', `${order.type} ${order.version}: another step of an upgrade runs here`);
  writeJob(place.directory, order, startWorker(time, { type: 'job', place, order }));
}

/** Records which process carries out the order. Default: this one. */
export function writeJob(
  partDirectory: string,
  order: Order,
  worker: WorkerProcess = { pid: process.pid, startMark: startMarkOf(process.pid) ?? '' },
): void {
  writeFileDurably(upgradeFiles(partDirectory).job, JSON.stringify({ ...order, ...worker }), 0o600);
}

/** The id of the last order, if it has no result. */
export function unfinishedJob(partDirectory: string): string | undefined {
  const { job, result } = upgradeFiles(partDirectory);
  const id = readJsonFile<Order>(job)?.id;
  return readJsonFile<JobResult>(result)?.id === id ? undefined : id;
}

export function writeJobResult(partDirectory: string, result: JobResult): void {
  writeFileDurably(upgradeFiles(partDirectory).result, JSON.stringify(result), 0o600);
}

export function readPartState(partDirectory: string): PartState {
  const changes = readJsonFile<readonly Change[]>(upgradeFiles(partDirectory).changes) ?? [];
  const releases = installedReleases();
  return {
    job: readJob(partDirectory),
    changes: changes.map(({ from, to, atMs, hasWayBack }) => ({ from, to, atMs, hasWayBack })),
    installed: releases.flatMap(({ directory }) => readVersion(entryIn(directory)) ?? []),
    installedNodeJs: releases.flatMap(({ nodeVersion }) => nodeVersion ?? []),
  };
}

function readJob(partDirectory: string): Job | undefined {
  const files = upgradeFiles(partDirectory);
  const started = readJsonFile<Order & WorkerProcess>(files.job);
  if (!started) return undefined;
  const { id, type, version } = started;
  // Checked before the result is read: a worker writes its result and then ends.
  const isAlive = isRunning(started);
  const result = readJsonFile<JobResult>(files.result);
  if (result?.id === id) return { ...result, type, version };
  if (isAlive) return { id, type, version, state: 'running' };
  return {
    id,
    type,
    version,
    state: type === 'prepare' ? 'failed' : 'stuck',
    problem: `its worker died. See ${files.log}`,
  };
}
