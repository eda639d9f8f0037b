import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  detectHost,
  ensureBusyboxArchive,
  type HostFacts,
  importImages,
  judgeHost,
  localImages,
  type NodePaths,
  type NodeSetup,
  prepareNode,
  releaseOfficialNames,
  selinuxWarning,
  waitForContainerd,
} from '@trireme/adapter-containerd';
import { createCriRuntime } from '@trireme/adapter-cri';
import { createStorageDrivers } from '@trireme/adapter-csi';
import { createDevicePlugins } from '@trireme/adapter-devices';
import { enableForwarding } from '@trireme/adapter-host-network';
import type { World } from '@trireme/adapter-machine';
import { createNodeFiles, createNodePrograms } from '@trireme/adapter-node-os';
import { createProber } from '@trireme/adapter-probes';
import type { Supervisor } from '@trireme/adapter-supervisor';
import { cacheDirectory } from '@trireme/adapter-supervisor';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError, ipFamilyOf, splitRanges } from '@trireme/base';
import { createAnsweringProber, createMemoryNodeFiles } from '@trireme/kubelet/testing';
import type {
  ContainerRuntime,
  DevicePlugins,
  NodeFiles,
  NodePrograms,
  PodWatchdog,
  Prober,
  StorageDrivers,
  Time,
} from '@trireme/ports';
import { createSimulatedRuntime } from '@trireme/simulated-runtime';
import { withDashboardImage } from './dashboard-image.ts';
import { createProcessWatchdog } from './process-watchdog.ts';
import { withStartCheck } from './with-start-check.ts';

/** The parts of a node that its kubelet drives. */
export interface NodeRuntime {
  readonly runtime: ContainerRuntime;
  readonly files: NodeFiles;
  /** The real disk, if `files` are in memory. */
  readonly staticPodFiles?: NodeFiles;
  readonly prober: Prober;
  readonly watchdog: PodWatchdog;
  /** Absent for simulated containers. */
  readonly storage?: StorageDrivers;
  readonly devicePlugins?: DevicePlugins;
  readonly programs?: NodePrograms;
  readonly localImages?: typeof localImages;
  close(): void;
}

/**
 * Checks that real containers can run on this machine. Throws 'no-containers' otherwise, before the cluster knows of the node.
 */
export async function requireContainerHost(nodeDirectory: string): Promise<HostFacts> {
  const host = await detectHost({ probeDirectory: nodeDirectory });
  const { ready, reasons, missingPackages, installAdvice } = judgeHost(host, { busybox: 'optional' });
  if (ready) return host;
  const remedy = missingPackages.length > 0 && host.linux ? installAdvice : 'Correct that, or use --runtime simulated';
  throw new CodedError('no-containers', `containers cannot run on this machine: ${reasons.join(', ')}. ${remedy}`);
}

/** Starts the node's own containerd, keeps it running beside the kubelet, and imports the local images. */
export async function startRealRuntime(
  world: World,
  supervisor: Supervisor,
  setup: NodeSetup,
  pullEnvironment: Readonly<Record<string, string>>,
): Promise<NodeRuntime> {
  const { paths, host } = setup;
  await enableForwarding(splitRanges(setup.podCidr).map(ipFamilyOf));
  await prepareNode(setup);
  const unlabelled = selinuxWarning(host);
  if (unlabelled) world.logger.log('warn', unlabelled.problem, { remedy: unlabelled.remedy });
  // containerd reads its configuration only at its start. Containers continue while it restarts.
  const revision = hash('sha256', await readFile(paths.containerdConfig)).slice(0, 16);
  supervisor.keep({
    name: 'containerd',
    command: 'containerd',
    args: ['--config', paths.containerdConfig],
    // With the PATH in which `detectHost` has found containerd and runc.
    env: { ...pullEnvironment, PATH: commandEnvironment().PATH ?? '' },
    revision,
    logFile: paths.containerdLog,
  });
  await waitForContainerd(paths, await pidOfContainerd(world.time, supervisor, paths, revision));
  await releaseOfficialNames(paths);
  if (host.busybox) {
    const archive = await ensureBusyboxArchive({
      directory: join(cacheDirectory(), 'images'),
      busyboxPath: host.busybox,
    });
    await importImages(paths, archive, Object.keys(localImages));
  }
  const runtime = createCriRuntime({ socketPath: paths.socket, logger: world.logger });
  return {
    runtime: withStartCheck(world, withDashboardImage(runtime, paths), paths.cgroupParent),
    files: createNodeFiles({ logger: world.logger }),
    prober: createProber(),
    watchdog: createProcessWatchdog(world.time, supervisor, paths),
    storage: createStorageDrivers(),
    devicePlugins: createDevicePlugins(),
    programs: createNodePrograms(),
    localImages,
    close: () => runtime.close(),
  };
}

/** Waits up to 15 s, because a containerd of another revision gets 10 s to end. */
async function pidOfContainerd(
  time: Time,
  supervisor: Supervisor,
  paths: NodePaths,
  revision: string,
): Promise<number> {
  for (let i = 0; i < 750; i++) {
    const found = supervisor.states().find((each) => each.name === 'containerd' && each.revision === revision);
    if (found?.pid) return found.pid;
    await new Promise<void>((resolve) => time.after(20, resolve));
  }
  throw new CodedError(
    'containerd-failed',
    `start containerd of node ${paths.node}: it did not start. Its log: ${paths.containerdLog}`,
  );
}

/** Simulates containers in memory: they start, log and exit. */
export function startSimulatedRuntime(world: World, podCidr: string): NodeRuntime {
  const files = createMemoryNodeFiles();
  const runtime = createSimulatedRuntime({ time: world.time, random: world.random, options: { podCidr, logs: files } });
  return {
    runtime,
    files,
    staticPodFiles: createNodeFiles({ logger: world.logger }),
    prober: createAnsweringProber(runtime.answer),
    watchdog: runtime.watchdog,
    close: () => undefined,
  };
}
