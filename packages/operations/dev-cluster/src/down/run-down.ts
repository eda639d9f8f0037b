import { mkdirSync } from 'node:fs';
import { removeDirectory, removePodLogs } from '@trireme/adapter-node-os';
import { type FileLock, isLocked, signal } from '@trireme/adapter-supervisor';
import { createSystemTime } from '@trireme/adapter-system';
import { createProgress, type Progress } from '@trireme/adapter-terminal';
import { CodedError, escapeControls, messageOf } from '@trireme/base';
import { durationText } from '@trireme/kubelet';
import { sleep, type Time } from '@trireme/ports';
import { defaultClusterName } from '@trireme/target';
import { withClusterLock } from '../cluster-lock.ts';
import type { ClusterSpec } from '../cluster-spec.ts';
import { driverOf } from '../driver-of.ts';
import { type Home, homeOf, requireSpec } from '../home.ts';
import { listedKeepers, lockKeeper } from '../keeper-lock.ts';
import { removeMerged } from '../merged-kubeconfigs.ts';
import { processStatuses } from '../process-statuses.ts';
import { type DownOptions, podLimitsMs } from './down-options.ts';
import { endProcesses } from './end-processes.ts';
import { suspendCluster } from './suspend-cluster.ts';

/**
 * Ends all processes and containers of the cluster. It finds them by the process tables and by their names, so it also works
 * after a crash.
 */
export async function runDown(options: DownOptions): Promise<void> {
  // If another command is creating the cluster, `down` waits for it.
  if (!(await isLocked(homeOf(options.name).changeLock))) requireSpec(options.name);
  const progress = createProgress();
  const change = { clusterName: options.name, command: 'down', onWait: progress.line };
  // Read again under the lock, because another `down` may have removed the cluster.
  await withClusterLock(change, () => stopCluster(options, requireSpec(options.name), progress));
}

async function stopCluster(options: DownOptions, spec: ClusterSpec, progress: Progress): Promise<void> {
  const home = homeOf(options.name);
  const time = createSystemTime();
  const running = processStatuses(home).filter(({ state }) => state === 'running').length;
  const lock = await killKeepers(time, home);
  try {
    if (spec.runtime === 'containerd') {
      const limitMs = options.gracePeriod ?? (options.purge ? podLimitsMs.deletingData : podLimitsMs.keepingData);
      await stopPodsAndReport(time, home, spec, limitMs, progress);
    }
    await progress.stage('stop processes', async (note) => {
      await endProcesses(time, home);
      note(`${running} ended`);
    });
    await removeNodesAndData(options, home, spec, progress);
  } finally {
    lock.release();
  }
}

async function stopPodsAndReport(
  time: Time,
  home: Home,
  spec: ClusterSpec,
  limitMs: number,
  progress: Progress,
): Promise<void> {
  const { killed, problems } = await progress.stage('stop pods', async (note) => {
    note(`at most ${durationText(limitMs)}; Ctrl-C kills them now`);
    const result = await suspendCluster(time, home, spec, limitMs);
    note(`${result.pods} stopped`);
    return result;
  });
  for (const problem of problems) progress.line(`    Failed to ${escapeControls(problem.trimEnd())}`);
  if (killed.length === 0) return;
  progress.line(
    `    Killed ${killed.length} container(s) that did not exit within the pod's grace period and --grace-period ${durationText(limitMs)}:`,
  );
  for (const container of killed) progress.line(`      ${container}`);
}

async function removeNodesAndData(
  options: DownOptions,
  home: Home,
  spec: ClusterSpec,
  progress: Progress,
): Promise<void> {
  const driver = driverOf(home, spec);
  const left: string[] = driver
    ? await progress.stage('remove containers and networks', async () => [...(await driver.remove(options.purge))])
    : [];
  const list = (): string => left.map((failure) => `\n  ${failure}`).join('');
  if (!options.purge) {
    if (left.length > 0)
      throw new CodedError('not-down', `stop the nodes of ${spec.name}: these steps failed:${list()}`);
    const volumes = spec.engine ? ` and in volumes of ${spec.engine.program}` : '';
    const bringBack = spec.name === defaultClusterName ? './trireme up' : `./trireme up --name ${spec.name}`;
    progress.line(
      `Cluster ${spec.name} is down. Its data is in ${home.directory}${volumes}; ${bringBack} starts it again.`,
    );
    return;
  }
  // Removes the data even if the network could not be removed. Otherwise the cluster could neither be removed nor started.
  await progress.stage('remove data', async () => {
    await removeMerged(home, spec.name).catch((error: unknown) => left.push(messageOf(error)));
    for (const { name } of spec.nodes) removePodLogs(home.nodeDirectory(name));
    await removeDirectory(home.directory);
  });
  if (left.length > 0)
    throw new CodedError('left-behind', `the data of ${spec.name} is removed, but these steps failed:${list()}`);
  progress.line(`Cluster ${spec.name} is removed.`);
}

/**
 * Kills the keeper and its standby, and takes their lock, so that no new keeper can start. After SIGTERM a keeper would end the
 * servers, which pods need while they stop.
 */
async function killKeepers(time: Time, home: Home): Promise<FileLock> {
  // A cluster that never ran has no such directory.
  mkdirSync(home.run, { recursive: true });
  for (;;) {
    const lock = await lockKeeper(home);
    if (lock) return lock;
    // The standby first, or it would take over.
    for (const { pid } of listedKeepers(home).toReversed()) signal(pid, 'SIGKILL');
    await sleep(time, 10);
  }
}
