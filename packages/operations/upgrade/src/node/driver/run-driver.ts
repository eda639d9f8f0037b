import { copyFileSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, join } from 'node:path';
import { moveDurably, pathsIn } from '@trireme/adapter-system';
import { backUpCluster } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import { requestJson } from '@trireme/client';
import type { Time } from '@trireme/ports';
import { type Keeper, type KeptClusters, serverTarget, type Target } from '@trireme/target';
import { type Goal, type Order, type PartPlace, upgradePaths } from '@trireme/upgrade-api';
import { startJob, upgradeFiles } from '@trireme/upgrade-api/node';
import type { Part } from '../../cluster-view.ts';
import { driveUpgrade } from '../../host/drive-upgrade.ts';
import { timed } from '../api-requests.ts';
import { takeOverKeeper } from '../job/keeper-launcher.ts';
import { packProgram, uploadFile } from '../program-archive.ts';
import { type ObservedCluster, observeCluster, observeFromNode } from './observe-cluster.ts';
import { startReporter } from './reporter.ts';

/** Drives an upgrade from the machine of `place`, and reports in a file there and in the cluster. */
export async function runDriver(time: Time, clusters: KeptClusters, place: PartPlace, goal: Goal): Promise<void> {
  const files = upgradeFiles(place.directory);
  const kept = place.keeper && clusters.read(place.keeper.clusterName);
  const cluster = kept ?? (place.role === 'node' ? undefined : serverTarget(place.directory));
  const observed = cluster ? observeCluster(cluster, goal.without) : observeFromNode(place.directory);
  const reporter = startReporter(
    time,
    files.progress,
    observed,
    { id: goal.id, version: goal.version, lines: [] },
    goal.replaces,
  );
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
      ...reporter.ports,
      observe: observed.observe,
      backUp: () => backUp(cluster, files.directory, reporter.ports.say),
      handOver: () => requestJson<void>(observed.api() ?? noAdministrator(), timed('POST', upgradePaths.handOver, {})),
      give: createOrderGiver(time, observed, kept?.keeper, { source: place.source, archive, nodeJsFile }),
    };
    return driveUpgrade(ports, goal);
  };
  const removeFiles = (): void => {
    for (const file of [archive, receivedNodeJs]) rmSync(file, { force: true });
  };
  await reporter.finish(drive().finally(removeFiles));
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
