import { randomUUID } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isRunning, programRoot } from '@trireme/adapter-supervisor';
import { createSystemTime, isDirectory, readJsonFile } from '@trireme/adapter-system';
import { isStatus } from '@trireme/api-machinery';
import { CodedError, messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type HttpTransport, sleep, type Time } from '@trireme/ports';
import type { Target } from '@trireme/target';
import { type Goal, type PartPlace, upgradePaths, versionPath, versionText } from '@trireme/upgrade-api';
import { startWorker, upgradeFiles } from '@trireme/upgrade-api/node';
import { healthProblem, labelOf } from '../cluster-view.ts';
import { describePlan } from '../describe-plan.ts';
import type { Outcome } from '../host/drive-upgrade.ts';
import { timed } from './api-requests.ts';
import { type ObservedCluster, observeCluster, observeFromNode } from './driver/observe-cluster.ts';
import { readRecord, staleMs, type UpgradeRecord } from './driver/upgrade-record.ts';
import { findProgram, packProgram, refuseExecutable, unpackProgram, uploadProgram } from './program-archive.ts';

const pollMs = 1000;
/** A cluster of one member is down for both tries of its worker. */
const longestOutageMs = 600_000;

export interface UpgradeOptions {
  /** A tarball or a directory. Absent: this program. */
  readonly to?: string | undefined;
  readonly dryRun?: boolean;
  readonly rollback?: boolean;
  readonly finalize?: boolean;
  /** In milliseconds. */
  readonly timeout: number;
  readonly allowDowntime?: boolean;
  readonly allowNoRollback?: boolean;
}

/** A directory or an archive. */
interface NewProgram {
  readonly version: string;
  readonly path: string;
}

type Say = (text: string) => void;

/** Starts a driver beside the cluster, and follows it. The driver goes on if this process ends. */
export async function runUpgrade(target: Target, options: UpgradeOptions, say: Say): Promise<Outcome> {
  const time = createSystemTime();
  const place = driverPlace(target);
  const observed = place?.role === 'node' ? observeFromNode(place.directory) : observeCluster(target);
  try {
    if (options.finalize) return await finalize(time, observed, options);
    const program = options.rollback ? undefined : await findNewProgram(options.to ?? programRoot());
    const goal: Goal = {
      id: randomUUID(),
      version: program?.version,
      timeoutMs: options.timeout,
      allowsDowntime: options.allowDowntime ?? false,
      allowsNoRollback: options.allowNoRollback ?? false,
    };
    const view = await observed.observe();
    if (options.dryRun) {
      const { steps, obstacle } = describePlan(goal, view);
      for (const [index, step] of steps.entries()) say(`${index + 1}. ${step}`);
      return {
        isSuccess: !obstacle,
        text: obstacle
          ? `This cannot begin now: ${obstacle}`
          : steps.length > 0
            ? 'Nothing was changed'
            : 'There is nothing to do',
      };
    }
    const earlier = await followEarlier(time, observed, goal, say);
    if (earlier.outcome) return earlier.outcome;
    const next = { ...goal, replaces: earlier.stoppedId };
    return await (place
      ? driveHere(time, place, next, program, say)
      : driveAtMember(time, observed, next, program, say));
  } finally {
    await observed.close();
  }
}

/** Undefined for a cluster of a kubeconfig, where a member has to start the driver. */
function driverPlace({ name: clusterName, directory, members, keeper }: Target): PartPlace | undefined {
  if (directory === undefined) return undefined;
  const role = members.length > 0 ? 'member' : 'node';
  return { role, directory: resolve(directory), ...(keeper && { keeper: { clusterName, process: 'up' } }) };
}

async function findNewProgram(path: string): Promise<NewProgram> {
  if (!isDirectory(path)) {
    await refuseExecutable(path);
    return { path, version: (await withScratch((scratch) => unpackProgram(path, scratch))).version };
  }
  const { directory, version } = findProgram(path);
  return { path: directory, version };
}

/** Follows an upgrade that runs already. Its outcome counts if it has the same goal. */
async function followEarlier(
  time: Time,
  observed: ObservedCluster,
  goal: Goal,
  say: Say,
): Promise<{ readonly outcome?: Outcome; readonly stoppedId?: string }> {
  const api = observed.api();
  // A rollback must also work while the API does not.
  const { record } = (await (api && readRecord(api).catch(() => undefined))) ?? {};
  if (!record || record.outcome) return {};
  say(`An earlier run from ${record.machine} has not ended. Following it`);
  const outcome = await followRecord(time, () => readFromCluster(observed, record.id), say);
  if (!outcome) return { stoppedId: record.id };
  if (record.version === goal.version) return { outcome };
  return { outcome: { isSuccess: false, text: `${outcome.text}. That run had another goal: run this command again` } };
}

async function driveHere(
  time: Time,
  place: PartPlace,
  goal: Goal,
  program: NewProgram | undefined,
  say: Say,
): Promise<Outcome> {
  const files = upgradeFiles(place.directory);
  const source = program && isDirectory(program.path) ? program.path : undefined;
  mkdirSync(files.directory, { recursive: true, mode: 0o700 });
  if (program && !source) copyFileSync(program.path, files.archive);
  const driver = startWorker(time, { type: 'drive', place: { ...place, source }, goal });
  for (let shown = 0; ; await sleep(time, 200)) {
    // Checked before the file is read: a driver writes its outcome and then ends.
    const isAlive = isRunning(driver);
    const record = readJsonFile<UpgradeRecord>(files.progress);
    const { lines = [], outcome = undefined } = record?.id === goal.id ? record : {};
    for (const line of lines.slice(shown)) say(line);
    shown = Math.max(shown, lines.length);
    if (outcome) return outcome;
    if (!isAlive)
      return {
        isSuccess: false,
        text: `The driver of the upgrade has died. See ${files.log}. To continue, run the command again`,
      };
  }
}

async function driveAtMember(
  time: Time,
  observed: ObservedCluster,
  goal: Goal,
  program: NewProgram | undefined,
  say: Say,
): Promise<Outcome> {
  const api = observed.api() as HttpTransport;
  await requestJson(api, timed('GET', versionPath)).catch((error) => {
    if (!isStatus(error, 'NotFound')) throw error;
    throw new CodedError(
      'old-release',
      'upgrade: members of 0.1 and 0.2 take no orders. Run ./trireme upgrade on each machine',
    );
  });
  if (program) {
    say(`Sending ${program.version} to the cluster`);
    await withScratch(async (scratch) => {
      const archive = isDirectory(program.path) ? join(scratch, 'program.tgz') : program.path;
      if (archive !== program.path) await packProgram(program.path, archive);
      await uploadProgram(api, upgradePaths.program, archive);
    });
  }
  await requestJson(api, timed('POST', upgradePaths.start, goal));
  const outcome = await followRecord(time, () => readFromCluster(observed, goal.id), say);
  return (
    outcome ?? {
      isSuccess: false,
      text: 'The driver of the upgrade reports nothing. To continue, run the command again',
    }
  );
}

/** Undefined if the cluster has no record with that id. */
async function readFromCluster(observed: ObservedCluster, id: string): Promise<UpgradeRecord | undefined> {
  try {
    const { record } = await readRecord(observed.api() as HttpTransport);
    return record?.id === id ? record : undefined;
  } catch (error) {
    // That member may be restarting. The next try takes another.
    await observed.observe();
    throw error;
  }
}

async function withScratch<T>(work: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-upgrade-'));
  try {
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Gives the cluster the newest data format of its members, and waits until each has marked its disk. */
async function finalize(
  time: Time,
  observed: ObservedCluster,
  { dryRun, timeout }: { readonly dryRun?: boolean; readonly timeout: number },
): Promise<Outcome> {
  const refuse = (why: string): Outcome => ({ isSuccess: false, text: `Nothing was changed: ${why}` });
  const view = await observed.observe();
  const api = observed.api();
  if (!api) return refuse('this machine has only a node. Run the command on a server');
  if (view.isFinalized) return { isSuccess: true, text: 'The cluster has the newest format already' };
  const problem = healthProblem({ ...view, parts: view.parts.filter(({ role }) => role === 'member') });
  if (problem) return refuse(problem);
  const version = view.parts.map((part) => part.version).find(Boolean);
  const other = view.parts.find((part) => version === undefined || part.version !== version);
  if (other) return refuse(`${labelOf(other)} runs ${versionText(other.version)}. First run ./trireme upgrade`);
  const { record } = await readRecord(api);
  if (record && !record.outcome) return refuse('an upgrade has not ended. First run ./trireme upgrade');
  if (dryRun) return { isSuccess: true, text: `Nothing was changed. The cluster can take the format of ${version}` };
  await requestJson(api, timed('POST', upgradePaths.finalize, {}));
  for (const deadlineMs = time.monotonic() + timeout; time.monotonic() < deadlineMs; await sleep(time, 500)) {
    const { isFinalized, parts } = await observed.observe();
    if (isFinalized && !parts.some((part) => part.role === 'member' && part.problem))
      return { isSuccess: true, text: `The cluster has the format of ${version}. Older releases refuse its data` };
  }
  return {
    isSuccess: false,
    text: 'The cluster has the new format, but not every member has confirmed it. See ./trireme status',
  };
}

/** Prints the lines of a driver on another machine. Undefined if it stops without an outcome. */
async function followRecord(
  time: Time,
  read: () => Promise<UpgradeRecord | undefined>,
  say: (text: string) => void,
): Promise<Outcome | undefined> {
  let last: UpgradeRecord | undefined;
  let changedAtMs = time.monotonic();
  let answeredAtMs = changedAtMs;
  for (; time.monotonic() - changedAtMs < staleMs; await sleep(time, pollMs)) {
    try {
      const record = await read();
      answeredAtMs = time.monotonic();
      for (const line of record?.lines.slice(last?.lines.length ?? 0) ?? []) say(line);
      if (record?.outcome) return record.outcome;
      if (record && record.beat !== last?.beat) changedAtMs = answeredAtMs;
      last = record ?? last;
    } catch (error) {
      // The driver cannot write either.
      changedAtMs = time.monotonic();
      if (changedAtMs - answeredAtMs > longestOutageMs)
        throw new CodedError(
          'not-ready',
          `follow the upgrade: ${messageOf(error)}. It goes on without this command. See ./trireme status`,
        );
    }
  }
  return undefined;
}
