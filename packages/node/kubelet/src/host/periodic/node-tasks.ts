import { messageOf } from '@trireme/base';
import type { EventRecorder } from '@trireme/client';
import type { ContainerRuntime, NodeFiles, Time } from '@trireme/ports';
import { defaultImageDiskLimits } from '../../node/image-garbage.ts';
import { type PodPaths, podsDirectory } from '../../pod-paths.ts';
import type { PreparedClaims } from '../devices/prepared-claims.ts';
import { createDiskReclaimer } from '../eviction/disk-reclaimer.ts';
import { createEvictPods } from '../eviction/evict-pods.ts';
import { createPressureEviction } from '../eviction/pressure-eviction.ts';
import { createStorageEviction } from '../eviction/storage-eviction.ts';
import type { KubeletMetrics } from '../kubelet-metrics.ts';
import type { KubeletOptions, NodePorts } from '../kubelet-options.ts';
import type { NodeParts, PodParts, VolumeParts } from '../kubelet-parts.ts';
import type { PodManager } from '../pods/pod-manager.ts';
import type { NodeRecords } from '../records/node-records.ts';
import type { RuntimeView } from '../runtime/runtime-view.ts';
import { syncMirrorPods } from '../static-pods/mirror-pods.ts';
import type { NodePods } from '../static-pods/node-pods.ts';
import { usageSamplingMs } from '../stats/usage-meter.ts';
import type { VolumeManager } from '../volumes/volume-manager.ts';
import { defaultLogLimits, rotateLog } from './log-rotation.ts';
import type { PeriodicTask } from './periodic-task.ts';

const relistMs = 1000;

/** All periodic tasks of a node. */
export function nodeTasks(
  ports: NodePorts,
  options: KubeletOptions,
  { settings, metrics, runtime, recorder, apiPods, view, gauge, node, keptLogs, claimDrivers }: NodeParts,
  { storage, volumes, volumeGauge }: VolumeParts,
  { pods, claims, nodePods, pullRecords, cgroups, statuses }: PodParts,
  records: NodeRecords,
): readonly PeriodicTask[] {
  const { client, files, time, random, logger, volumeKeeper } = ports;
  const { nodeName, staticPodPath, imageDiskLimits: limits = defaultImageDiskLimits, keptImages = [] } = options;
  // Spread, so that nodes that started together do not read all their Secrets at the same moments.
  const volumeRefreshMs = 60_000 * (0.9 + 0.2 * random.float());
  const reclaimer = createDiskReclaimer(
    { runtime, files, view, time, logger, recorder, settings },
    { nodeName, limits, keptImages },
  );
  const evictionRules = [
    createStorageEviction({ runtime, files, view, settings }),
    createPressureEviction(
      { runtime, files, view, settings, gauge, recorder, reclaimer, keptLogs },
      { nodeName, maxPodGraceSeconds: options.eviction?.maxPodGraceSeconds },
    ),
  ];
  const activePods = () => pods.list().flatMap((worker) => (worker.active ? worker.pod : []));
  const updateMirrors = () => syncMirrorPods({ client, time, statuses, nodePods, pods, node, lister: apiPods.lister });
  const removeOrphans = () => removeLeftovers(pods, view, volumes, files, settings);
  return [
    { name: 'list the container runtime', periodMs: relistMs, run: createRelist(pods, time, metrics) },
    ...(staticPodPath
      ? [{ name: 'read static pods', periodMs: 2000, run: () => refreshStaticPods(nodePods, pods) }]
      : []),
    // Without static pods, it only deletes the mirror pods of an earlier kubelet.
    { name: 'update mirror pods', periodMs: staticPodPath ? 2000 : 10_000, run: updateMirrors },
    // Another program can change or remove control groups.
    { name: 'restore control groups', periodMs: 60_000, run: () => cgroups.restore() },
    { name: 'refresh volumes', periodMs: volumeRefreshMs, run: () => refreshVolumes(pods, recorder) },
    ...(ports.storage ? [{ name: 'follow storage drivers', periodMs: 1000, run: storage.syncDrivers }] : []),
    ...(volumeKeeper
      ? [
          { name: 'check volumes', periodMs: 60_000, run: volumeKeeper.checkAll },
          { name: 'note which volumes have files', periodMs: 5000, run: volumeKeeper.followOpened },
        ]
      : []),
    { name: 'measure volumes', periodMs: 60_000, run: () => volumeGauge.measure(activePods()) },
    { name: 'release unused volumes', periodMs: 10_000, run: storage.releaseUnused },
    { name: 'remove leftovers of deleted pods', periodMs: 10_000, run: removeOrphans },
    { name: 'check DRA drivers', periodMs: 5000, run: claimDrivers.check },
    { name: 'release unused claims', periodMs: 10_000, run: () => releaseUnusedClaims(pods, claims) },
    { name: 'rotate logs', periodMs: 10_000, run: () => rotateLogs(view, runtime, files, time, options.logLimits) },
    { name: 'sample resource usage', periodMs: usageSamplingMs, run: records.sample },
    { name: 'measure emptyDirs', periodMs: 120_000, run: records.measureVolumes },
    { name: 'remove old logs of removed containers', periodMs: 300_000, run: keptLogs.prune },
    { name: 'remove unused images', periodMs: 300_000, run: () => reclaimer.collectImages() },
    { name: 'remove records of removed images', periodMs: 300_000, run: pullRecords.prune },
    { name: 'retry image pulls', periodMs: 10_000, run: () => retryCuredPulls(pods) },
    { name: 'evict pods', periodMs: 10_000, run: createEvictPods({ pods, evictionRules, time, recorder, metrics }) },
  ];
}

/** On a node without pods, a list can only find the containers of another program. */
const emptyRelistMs = 10_000;

function createRelist(pods: PodManager, time: Time, metrics: KubeletMetrics): () => Promise<void> {
  let startedMs: number | undefined;
  return async () => {
    const nowMs = time.monotonic();
    if (startedMs !== undefined && nowMs - startedMs < emptyRelistMs && pods.list().length === 0) return;
    if (startedMs !== undefined) metrics.relistIntervalSeconds.observe((nowMs - startedMs) / 1000);
    startedMs = nowMs;
    await pods.relist();
    metrics.relistSeconds.observe((time.monotonic() - nowMs) / 1000);
  };
}

/** A changed file gives a new pod, which starts after the old one has ended. */
function refreshStaticPods(nodePods: NodePods, pods: PodManager): Promise<void> {
  return nodePods.refresh(({ metadata: { name, namespace, uid } }) =>
    pods.list().every(({ pod, uid: own }) => {
      const isSameName = pod.metadata.name === name && pod.metadata.namespace === namespace;
      return own === uid || !isSameName;
    }),
  );
}

async function refreshVolumes(pods: PodManager, recorder: EventRecorder): Promise<void> {
  for (const worker of pods.list()) {
    await worker.refreshVolumes().catch((error: unknown) => {
      recorder.event(worker.pod, 'Warning', 'FailedMount', messageOf(error));
    });
  }
}

async function retryCuredPulls(pods: PodManager): Promise<void> {
  for (const worker of pods.list()) await worker.retryCuredPulls();
}

async function removeLeftovers(
  pods: PodManager,
  view: RuntimeView,
  volumes: VolumeManager,
  files: NodeFiles,
  settings: PodPaths,
): Promise<void> {
  pods.adoptOrphans();
  const uids = await files.list(podsDirectory(settings));
  const unused = uids.filter((uid) => !view.has(uid) && !pods.list().some((worker) => worker.uid === uid));
  // A missing storage driver must not keep the other pods on the disk.
  const results = await Promise.allSettled(unused.map((uid) => volumes.removePod(uid)));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** A pod can have been deleted while no kubelet ran, or have ended while its claim was being prepared. */
async function releaseUnusedClaims(pods: PodManager, claims: PreparedClaims): Promise<void> {
  const unused = claims
    .holders()
    .filter((uid) => !pods.list().some((worker) => worker.uid === uid && !worker.hasEnded));
  await Promise.all(unused.map(claims.release));
}

async function rotateLogs(
  view: RuntimeView,
  runtime: ContainerRuntime,
  files: NodeFiles,
  time: Time,
  limits = defaultLogLimits,
): Promise<void> {
  for (const { uid } of view.pods()) {
    const pod = await view.known(uid);
    for (const container of pod?.containers ?? []) {
      if (container.state !== 'running' || !container.logPath.startsWith('/')) continue;
      await rotateLog({ runtime, files }, container, limits, time.now());
    }
  }
}
