import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type ConfigAddition,
  detectHost,
  earlierCniConfig,
  ensureBusyboxArchive,
  type HostFacts,
  importImages,
  judgeHost,
  localImages,
  type NodePaths,
  type NodeSetup,
  prepareForAnyRuntime,
  prepareNode,
  readConfigAdditions,
  readContainerdVersion,
  releaseOfficialNames,
  selinuxWarning,
  syncImages,
  waitForContainerd,
  withDurablePulls,
  withLoadedImagesPinned,
} from '@trireme/adapter-containerd';
import { type CriRuntime, createCriRuntime } from '@trireme/adapter-cri';
import { createStorageDrivers } from '@trireme/adapter-csi';
import { createClaimDrivers, createDevicePlugins } from '@trireme/adapter-devices';
import { enableForwarding } from '@trireme/adapter-host-network';
import { createNodeFiles, createNodePrograms } from '@trireme/adapter-node-os';
import { createProber } from '@trireme/adapter-probes';
import { cacheDirectory, type Supervisor } from '@trireme/adapter-supervisor';
import { commandEnvironment } from '@trireme/adapter-system';
import { CodedError, ipFamilyOf, splitRanges } from '@trireme/base';
import { createAnsweringProber, createMemoryNodeFiles } from '@trireme/kubelet/testing';
import type {
  ClaimDrivers,
  ContainerRuntime,
  DevicePlugins,
  NodeFiles,
  NodePrograms,
  PodWatchdog,
  Prober,
  StorageDrivers,
  Time,
  World,
} from '@trireme/ports';
import { createSimulatedRuntime } from '@trireme/simulated-runtime';
import type { AgentOptions } from './agent-options.ts';
import { withDashboardImage } from './dashboard-image.ts';
import { connectToRuntime } from './existing-runtime.ts';
import { createProcessWatchdog } from './process-watchdog.ts';
import { withContainerdUpgrades } from './with-containerd-upgrades.ts';
import { withStartCheck } from './with-start-check.ts';

/** The parts of a node that its kubelet drives. */
export interface NodeRuntime {
  readonly runtime: ContainerRuntime;
  readonly files: NodeFiles;
  /** The real disk, if `files` are in memory. */
  readonly staticPodFiles?: NodeFiles;
  readonly prober: Prober;
  readonly watchdog: PodWatchdog;
  readonly wasPaused?: (podUid: string, sinceMs: number) => boolean;
  /** Absent for simulated containers. */
  readonly storage?: StorageDrivers;
  readonly devicePlugins?: DevicePlugins;
  readonly claimDrivers?: ClaimDrivers;
  readonly programs?: NodePrograms;
  readonly localImages?: typeof localImages;
  /** The containerd into which images can be loaded, or why there is none. */
  readonly imageStore: NodePaths | string;
  close(): void;
}

/**
 * Checks that real containers can run on this machine. Throws 'no-containers' otherwise, before the cluster knows of the node.
 */
export async function requireContainerHost(nodeDirectory: string, hasRuntime: boolean): Promise<HostFacts> {
  const host = await detectHost({ probeDirectory: nodeDirectory });
  const { ready, reasons, missingPackages, installAdvice } = judgeHost(host, { busybox: 'optional', hasRuntime });
  if (ready) return host;
  const remedy = missingPackages.length > 0 && host.linux ? installAdvice : 'Correct that, or use --runtime simulated';
  throw new CodedError('no-containers', `containers cannot run on this machine: ${reasons.join(', ')}. ${remedy}`);
}

const defaultConfigDirectory = '/etc/trireme/containerd.d';

/** The user's additions to containerd's configuration. */
export async function readAdditions(options: AgentOptions): Promise<readonly ConfigAddition[]> {
  const usesDefault =
    options.config !== false && !options.containerRuntimeEndpoint && existsSync(defaultConfigDirectory);
  const directory = options.containerdConfigDir ?? (usesDefault ? defaultConfigDirectory : undefined);
  return directory === undefined ? [] : await readConfigAdditions(directory);
}

interface RuntimeSetup extends NodeSetup {
  /** The socket of an existing runtime. Absent: the node runs its own containerd. */
  readonly endpoint: string | undefined;
}

interface StartedRuntime {
  readonly runtime: CriRuntime;
  readonly imageStore: NodeRuntime['imageStore'];
}

/** Starts or connects to the runtime, and imports the local images if it is a containerd. */
export async function startRealRuntime(
  world: World,
  supervisor: Supervisor,
  setup: RuntimeSetup,
  pullEnvironment: Readonly<Record<string, string>>,
): Promise<NodeRuntime> {
  const { paths, host, endpoint, hasPodNetwork } = setup;
  await enableForwarding(splitRanges(setup.podCidr).map(ipFamilyOf));
  const { runtime, imageStore } = endpoint
    ? await useExistingRuntime(world, supervisor, setup, endpoint)
    : await startOwnContainerd(world, supervisor, setup, pullEnvironment);
  const other = setup.hasStandardPaths && hasPodNetwork ? await earlierCniConfig() : undefined;
  if (other) world.logger.log('warn', 'pods get the network of this file, and not the built-in one', { file: other });
  const store = typeof imageStore === 'string' ? undefined : imageStore;
  if (store && host.busybox) {
    const archive = await ensureBusyboxArchive({
      directory: join(cacheDirectory(), 'images'),
      busyboxPath: host.busybox,
    });
    await importImages(store, archive, Object.keys(localImages));
  }
  return {
    runtime: withStartCheck(
      world,
      store
        ? withDashboardImage(withLoadedImagesPinned(withDurablePulls(runtime, () => syncImages(store))), store)
        : runtime,
      paths.cgroupParent,
      hasPodNetwork,
    ),
    files: createNodeFiles({ logger: world.logger }),
    prober: createProber(),
    watchdog: createProcessWatchdog(world.time, supervisor, paths),
    storage: createStorageDrivers(),
    devicePlugins: createDevicePlugins(),
    claimDrivers: createClaimDrivers(),
    programs: createNodePrograms(),
    ...(store && { localImages }),
    imageStore,
    close: () => runtime.close(),
  };
}

async function useExistingRuntime(
  world: World,
  supervisor: Supervisor,
  setup: NodeSetup,
  socket: string,
): Promise<StartedRuntime> {
  await supervisor.drop('containerd');
  await prepareForAnyRuntime(setup);
  const { runtime, name } = await connectToRuntime(world, socket);
  const hasCtr = name === 'containerd' && setup.host.containerdVersion !== undefined;
  const reason = `the node uses ${name} at ${socket}. Load the image with that runtime's tools, or push it to a registry`;
  return { runtime, imageStore: hasCtr ? { ...setup.paths, socket } : reason };
}

/** Keeps the node's own containerd running beside the kubelet. */
async function startOwnContainerd(
  world: World,
  supervisor: Supervisor,
  setup: NodeSetup,
  pullEnvironment: Readonly<Record<string, string>>,
): Promise<StartedRuntime> {
  const { logger } = world;
  const { paths, host } = setup;
  await keepContainerd(world, supervisor, setup, pullEnvironment);
  await releaseOfficialNames(paths);
  const restart = (containerdVersion: string): Promise<void> =>
    keepContainerd(world, supervisor, { ...setup, host: { ...host, containerdVersion } }, pullEnvironment);
  const runtime = createCriRuntime({ socketPath: paths.socket, logger });
  const deps = { logger, installedVersion: readContainerdVersion, restart };
  return { runtime: withContainerdUpgrades(deps, runtime, host.containerdVersion), imageStore: paths };
}

/** Starts containerd, or restarts one with another version or configuration, and waits until it answers. */
async function keepContainerd(
  world: World,
  supervisor: Supervisor,
  setup: NodeSetup,
  pullEnvironment: Readonly<Record<string, string>>,
): Promise<void> {
  const { paths, host } = setup;
  await prepareNode(setup);
  if (host.handlers?.length)
    world.logger.log('info', 'found handlers for RuntimeClasses', {
      handlers: host.handlers.map(({ name }) => name).join(),
    });
  const unlabelled = selinuxWarning(host);
  if (unlabelled) world.logger.log('warn', unlabelled.problem, { remedy: unlabelled.remedy });
  // containerd reads its configuration only at its start. Containers continue while it restarts.
  const configText = await readFile(paths.containerdConfig, 'utf8');
  const revision = hash('sha256', `${host.containerdVersion}\n${configText}`).slice(0, 16);
  const isOutdated = supervisor.states().some((each) => each.name === 'containerd' && each.revision !== revision);
  if (isOutdated) await supervisor.drop('containerd');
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

export const simulatedText = 'the node is simulated, and runs neither a proxy nor containerd';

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
    imageStore: simulatedText,
    close: () => undefined,
  };
}
