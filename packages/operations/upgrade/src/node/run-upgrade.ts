import { randomUUID } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isRunning, programRoot } from '@trireme/adapter-supervisor';
import { createSystemTime, isDirectory, readJsonFile } from '@trireme/adapter-system';
import { isStatus } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type HttpTransport, sleep, type Time } from '@trireme/ports';
import type { Target } from '@trireme/target';
import { type Goal, isOlder, type PartPlace, upgradePaths, versionPath } from '@trireme/upgrade-api';
import { startWorker, upgradeFiles } from '@trireme/upgrade-api/node';
import { type ClusterView, leftBehindText, newNodeJs, withoutNodes } from '../cluster-view.ts';
import { describePlan, rollbackCaution } from '../describe-plan.ts';
import type { Outcome } from '../host/drive.ts';
import { timed } from './api-requests.ts';
import { type ObservedCluster, observeCluster, observeFromNode } from './driver/observe-cluster.ts';
import type { UpgradeRecord } from './driver/upgrade-record.ts';
import { type FinalizeOptions, finalize } from './finalize.ts';
import { findFirstRefusal, findRefusedWrite, unchanged } from './find-refusal.ts';
import { followEarlier, followRecord, type Say } from './follow-run.ts';
import { nodeJsOfProgram } from './node-js.ts';
import { findProgram, packProgram, refuseExecutable, unpackProgram, uploadFile } from './program-archive.ts';

export interface UpgradeOptions extends FinalizeOptions {
  /** A tarball or a directory. Absent: this program. */
  readonly to?: string | undefined;
  readonly rollback?: boolean;
  readonly finalize?: boolean;
  readonly allowDowntime?: boolean;
  readonly allowNoRollback?: boolean;
  readonly keepNodejs?: boolean;
}

/** A directory or an archive. */
interface NewProgram {
  readonly version: string;
  readonly path: string;
  /** Absent if each machine keeps its Node.js. */
  readonly nodeJsFile?: string | undefined;
}

/** Starts a driver beside the cluster, and follows it. The driver goes on if this process ends. */
export async function runUpgrade(target: Target, options: UpgradeOptions, say: Say): Promise<Outcome> {
  if (target.keeper?.driver && !options.finalize)
    return unchanged(
      `nodes in containers get their program from their image. Run with the other version: ./trireme down --name ${target.name} && ./trireme up --name ${target.name}`,
    );
  const time = createSystemTime();
  const place = driverPlace(target);
  const observed = place?.role === 'node' ? observeFromNode(place.directory) : observeCluster(target, options.skipNode);
  try {
    const view = await observed.observe();
    const api = observed.api();
    const refusal = await findFirstRefusal(api, view, options.skipNode);
    if (refusal) return unchanged(refusal);
    if (options.finalize) return await finalize(time, observed, options);
    const found = options.rollback ? undefined : await findNewProgram(options.to ?? programRoot());
    const brought = found && !options.keepNodejs ? nodeJsOfProgram(found.path) : undefined;
    const program = found && { ...found, nodeJsFile: brought?.file };
    const goal: Goal = {
      id: randomUUID(),
      version: program?.version,
      timeoutMs: options.timeout,
      allowsDowntime: options.allowDowntime ?? false,
      allowsNoRollback: options.allowNoRollback ?? false,
      without: options.skipNode,
      nodeJs: brought?.nodeJs,
    };
    // A local rollback must begin even if the API is broken. Releases before 0.3 may ignore a dry run.
    const triesWrites = api && (program || !place) && view.parts.some((part) => part.role === 'member' && part.version);
    const obstacleTo = async (next: Goal) =>
      (place ? undefined : oldDriverObstacle(view, next)) ?? (triesWrites ? findRefusedWrite(api, next) : undefined);
    const caution = options.rollback && rollbackCaution(view);
    if (caution) say(caution);
    if (options.dryRun) return printPlan(goal, view, await obstacleTo(goal), say);
    const earlier = await followEarlier(time, observed, goal, say);
    if (earlier.outcome) return earlier.outcome;
    const next = { ...goal, replaces: earlier.stoppedId };
    const obstacle = await obstacleTo(next);
    if (obstacle) return unchanged(obstacle);
    return await (place
      ? driveHere(time, place, next, program, say)
      : driveFromAfar(time, observed, next, program, say));
  } finally {
    await observed.close();
  }
}

/** From another machine, a member drives the upgrade with the release that it runs. */
function oldDriverObstacle({ parts, foreignNodes = [] }: ClusterView, { without = [] }: Goal): string | undefined {
  const isOld = parts.some(({ role, version }) => role === 'member' && version && isOlder(version, '0.4.0'));
  const names = [...new Set([...without, ...foreignNodes])];
  return isOld && names.length > 0
    ? `members of 0.3 cannot leave out the nodes ${names.join(', ')}. Run this command on a server`
    : undefined;
}

function printPlan(goal: Goal, view: ClusterView, refusal: string | undefined, say: Say): Outcome {
  const { steps, obstacle = refusal } = describePlan(goal, view);
  for (const [index, step] of steps.entries()) say(`${index + 1}. ${step}`);
  if (obstacle) return { isSuccess: false, text: `This cannot begin now: ${obstacle}` };
  return { isSuccess: true, text: steps.length > 0 ? 'Nothing was changed' : 'There is nothing to do' };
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
  const driver = startWorker(time, {
    type: 'drive',
    place: { ...place, source, nodeJsFile: program?.nodeJsFile },
    goal,
  });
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

/** Node.js is sent only once a machine is known to need it. With members of 0.3 that takes a second run. */
async function driveFromAfar(
  time: Time,
  observed: ObservedCluster,
  goal: Goal,
  program: NewProgram | undefined,
  say: Say,
): Promise<Outcome> {
  const sendsNodeJs = async (): Promise<boolean> => {
    const { parts } = withoutNodes(await observed.observe(), goal.without);
    const takesIt = parts.every(({ role, state }) => role !== 'member' || state?.nodeJs);
    return takesIt && parts.some((part) => newNodeJs(part, goal));
  };
  if (goal.nodeJs && (await sendsNodeJs())) return driveAtMember(time, observed, goal, program, say);
  const outcome = await driveAtMember(time, observed, { ...goal, nodeJs: undefined }, program, say);
  if (!outcome.isSuccess || !goal.nodeJs) return outcome;
  if (await sendsNodeJs()) return driveAtMember(time, observed, { ...goal, id: randomUUID() }, program, say);
  const kept = leftBehindText(await observed.observe(), { ...goal, without: [] });
  return { ...outcome, text: outcome.text + kept };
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
      await uploadFile(api, upgradePaths.program, archive);
    });
  }
  if (goal.nodeJs && program?.nodeJsFile) {
    say(`Sending Node.js ${goal.nodeJs.version} to the cluster`);
    await uploadFile(api, upgradePaths.nodeJs, program.nodeJsFile);
  }
  await requestJson(api, timed('POST', upgradePaths.start, goal));
  const outcome = await followRecord(time, observed, goal.id, say);
  return (
    outcome ?? {
      isSuccess: false,
      text: 'The driver of the upgrade reports nothing. To continue, run the command again',
    }
  );
}

async function withScratch<T>(work: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-upgrade-'));
  try {
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
