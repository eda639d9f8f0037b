import { copyFileSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, join } from 'node:path';
import { moveDurably, pathsIn, writeFileAtomically } from '@trireme/adapter-system';
import { Semaphore, TaskGroup } from '@trireme/async';
import { backUpCluster } from '@trireme/backup';
import { CodedError, messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { sleep, type Time } from '@trireme/ports';
import { type Keeper, type KeptClusters, serverTarget, type Target } from '@trireme/target';
import { type Goal, type Order, type PartPlace, upgradePaths } from '@trireme/upgrade-api';
import { startJob, upgradeFiles } from '@trireme/upgrade-api/node';
import type { Part } from '../../cluster-view.ts';
import { driveUpgrade } from '../../host/drive-upgrade.ts';
import { timed } from '../api-requests.ts';
import { takeOverKeeper } from '../job/keeper-launcher.ts';
import { packProgram, uploadFile } from '../program-archive.ts';
import { type ObservedCluster, observeCluster, observeFromNode } from './observe-cluster.ts';
import { beatMs, type UpgradeRecord, writeRecord } from './upgrade-record.ts';

/** Drives an upgrade from the machine of `place`, and reports in a file there and in the cluster. */
export async function runDriver(time: Time, clusters: KeptClusters, place: PartPlace, goal: Goal): Promise<void> {
  const files = upgradeFiles(place.directory);
  const kept = place.keeper && clusters.read(place.keeper.clusterName);
  const cluster = kept ?? (place.role === 'node' ? undefined : serverTarget(place.directory));
  const observed = cluster ? observeCluster(cluster, goal.without) : observeFromNode(place.directory);
  const reporter = createReporter(files.progress, goal, observed);
  const tasks = new TaskGroup((name, error) => console.error(`cannot ${name}: ${messageOf(error)}`));
  tasks.start('report the progress', async (signal) => {
    while (!signal.aborted) {
      await reporter.holdLock().catch(() => undefined);
      await sleep(time, beatMs, signal);
    }
  });
  const archive = join(files.directory, `${goal.id}.tgz`);
  const receivedNodeJs = join(files.directory, `${goal.id}.node`);
  const nodeJsFile = place.nodeJsFile ?? receivedNodeJs;
  const drive = async () => {
    // A power cut has left the files of that run.
    for (const file of pathsIn(files.directory))
      if (goal.replaces && basename(file).startsWith(`${goal.replaces}.`)) rmSync(file, { force: true });
    if (goal.version !== undefined && place.source === undefined) renameSync(files.archive, archive);
    if (goal.nodeJs && !place.nodeJsFile) renameSync(files.nodeJs, receivedNodeJs);
    const ports = {
      time,
      observe: observed.observe,
      holdLock: reporter.holdLock,
      lockProblem: reporter.lockProblem,
      say: reporter.say,
      backUp: () => backUp(cluster, files.directory, reporter.say),
      handOver: () => requestJson<void>(observed.api() ?? noAdministrator(), timed('POST', upgradePaths.handOver, {})),
      give: createOrderGiver(time, observed, kept?.keeper, { source: place.source, archive, nodeJsFile }),
    };
    return driveUpgrade(ports, goal);
  };
  const outcome = await drive().catch((error) => ({ isSuccess: false, text: messageOf(error) }));
  for (const file of [archive, receivedNodeJs]) rmSync(file, { force: true });
  await tasks.stop();
  await reporter.finish(time, outcome);
}

function noAdministrator(): never {
  throw new CodedError('no-member', 'this machine has no server');
}

async function backUp(cluster: Target | undefined, directory: string, say: (text: string) => void): Promise<void> {
  const file = join(directory, 'before-upgrade.tar.age');
  const unfinished = `${file}.new`;
  rmSync(unfinished, { force: true });
  await backUpCluster(cluster ?? noAdministrator(), unfinished);
  moveDurably(unfinished, file);
  say(`The backup is ${file} on ${hostname()}`);
}

interface ProgramFiles {
  /** Without a `source`, the archive exists already. */
  readonly source: string | undefined;
  readonly archive: string;
  readonly nodeJsFile: string;
}

function createOrderGiver(
  time: Time,
  observed: ObservedCluster,
  keeper: Keeper | undefined,
  { source, archive, nodeJsFile }: ProgramFiles,
) {
  let isPacked = source === undefined;
  let hasKeeper = false;
  return async (part: Part, order: Order): Promise<void> => {
    const place = observed.placeOf(part);
    if (place) {
      const files = upgradeFiles(place.directory);
      mkdirSync(files.directory, { recursive: true, mode: 0o700 });
      if (order.type === 'prepare' && source === undefined) copyFileSync(archive, files.archive);
      if (order.type === 'switch' && keeper && !hasKeeper) {
        await takeOverKeeper(keeper);
        hasKeeper = true;
      }
      return startJob(time, { ...place, source, nodeJsFile }, order);
    }
    const { transport, path } = observed.routeTo(part);
    if (order.type === 'prepare' && !part.state?.installed.includes(order.version)) {
      if (!isPacked && source !== undefined) await packProgram(source, archive);
      isPacked = true;
      await uploadFile(transport, `${path}/program`, archive);
    }
    if (order.type === 'prepare' && order.nodeJs && !part.state?.installedNodeJs?.includes(order.nodeJs))
      await uploadFile(transport, `${path}/nodejs`, nodeJsFile);
    await requestJson(transport, timed('POST', path, order));
  };
}

/** Keeps the record in `file`, for the command on this machine, and in the cluster. */
function createReporter(file: string, { id, version, replaces }: Goal, observed: ObservedCluster) {
  let record: UpgradeRecord = { id, version, machine: hostname(), beat: 0, lines: [] };
  let other: UpgradeRecord | undefined;
  let lockProblem: string | undefined;
  const mutex = new Semaphore(1);
  const change = (fields: Partial<UpgradeRecord>): void => {
    record = { ...record, ...fields };
    try {
      writeFileAtomically(file, JSON.stringify(record), 0o600);
    } catch (error) {
      // A full disk must not keep the cluster from going back.
      console.error(`cannot write ${file}: ${messageOf(error)}`);
    }
  };
  const publish = async (): Promise<boolean> => {
    change({ beat: record.beat + 1 });
    const api = observed.api();
    try {
      other ??= api && (await writeRecord(api, record, replaces));
    } catch (error) {
      lockProblem = messageOf(error);
      return false;
    }
    if (other)
      throw new CodedError('busy', `Another upgrade runs, from ${other.machine}. To follow it, run the command again`);
    return true;
  };
  const holdLock = (): Promise<boolean> => mutex.run(publish);
  return {
    holdLock,
    lockProblem: () => lockProblem,
    say(text: string): void {
      console.error(new Date().toISOString(), text);
      change({ lines: [...record.lines, text] });
    },
    /** The cluster gets the outcome first, so that the next command finds the lock free. */
    async finish(time: Time, outcome: UpgradeRecord['outcome']): Promise<void> {
      console.error(new Date().toISOString(), outcome?.text);
      for (let tries = 0; tries < 5; tries++) {
        const api = observed.api();
        if (
          !api ||
          (await writeRecord(api, { ...record, outcome }, replaces).then(
            () => true,
            () => false,
          ))
        )
          break;
        await sleep(time, 1000);
        await observed.observe();
      }
      change({ outcome });
    },
  };
}
