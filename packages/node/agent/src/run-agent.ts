import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { defaultSandboxImage, localImages, type NodePaths, nodePaths } from '@trireme/adapter-containerd';
import { machineNetwork } from '@trireme/adapter-host-network';
import { createHttpsServer, type ServerTls } from '@trireme/adapter-http';
import { readMachineFacts } from '@trireme/adapter-node-os';
import { createSupervisor, revisionOf, type Supervisor, thisProgram, thisVersion } from '@trireme/adapter-supervisor';
import {
  addProcessMetrics,
  createProcessTasks,
  createSystemWorld,
  metricsSocket,
  readMetrics,
  withNeighbourMetrics,
} from '@trireme/adapter-system';
import { hasCode, splitRanges } from '@trireme/base';
import { kubernetesVersion } from '@trireme/base/kubernetes-release';
import { createMetrics, type Metrics } from '@trireme/base/metrics';
import { type ApiClient, createApiClient, createRequestMetrics } from '@trireme/client';
import {
  durationText,
  type EvictionPolicy,
  type ImageDiskLimits,
  persistentVolumesDirectory,
  podsDirectory,
} from '@trireme/kubelet';
import {
  createNodeAgent,
  createVolumeKeeper,
  createVolumeRecords,
  type NodeAgent,
  type VolumeSource,
} from '@trireme/kubelet/host';
import { caAnnotation, caMark, nodeKeyAnnotation } from '@trireme/membership';
import { hostOf } from '@trireme/membership/host';
import { connectToMembers, hideToken, nodeKeyOf, readOptionalToken, readToken } from '@trireme/membership/node';
import type { HttpHandler, World } from '@trireme/ports';
import type { CloudNode } from '@trireme/rules/nodes';
import type { Taint } from '@trireme/schema/types/core/v1';
import { defaults, flagsFor } from '@trireme/settings';
import { kubeletVersionOf } from '@trireme/upgrade-api';
import { addVersionMetric, withUpgradeRoutes } from '@trireme/upgrade-api/node';
import { type AgentOptions, cloudNodeOf } from './agent-options.ts';
import { evictionPolicy, imageDiskLimits } from './eviction-policy.ts';
import { connectNode } from './identity/connect-node.ts';
import { type HeldIdentity, holdIdentity } from './identity/held-identity.ts';
import { holdName, isNameLost } from './identity/hold-name.ts';
import { identifyNode } from './identity/identify-node.ts';
import { refuseCopiedNode, waitForNode } from './identity/node-data.ts';
import { type NodeIdentity, readNodeIdentity } from './identity/node-identity.ts';
import { noteRemoval } from './identity/removal.ts';
import { keepHostPorts } from './keep-host-ports.ts';
import { checkKernelParameters } from './kernel-parameters.ts';
import { readMachineResolvConf } from './machine-resolv-conf.ts';
import { findNodeAddress, nodeAddresses } from './node-address.ts';
import { nodeNameOf } from './node-name.ts';
import { readNodeNetwork } from './node-network.ts';
import { nodeRoutes } from './node-routes.ts';
import {
  type NodeRuntime,
  readAdditions,
  requireContainerHost,
  startRealRuntime,
  startSimulatedRuntime,
} from './node-runtime.ts';
import { checkWireGuardOptions, prepareWireGuard } from './node-wireguard.ts';
import { podRangeOf } from './pod-range.ts';
import { rootCgroupOf } from './process-watchdog.ts';
import { pullEnvironment } from './pull-environment.ts';
import { labelsOf, maxPodsOf, taintsOf } from './registration.ts';
import { withClusterRegistries } from './registries/with-cluster-registries.ts';
import { podsAtEnd, shutdownGrace } from './shutdown-grace.ts';
import { suspendNode } from './suspend-node.ts';
import { enterMountNamespace, type KubeletPaths, ownPaths, takePaths } from './take-paths.ts';
import { createVolumeBackups, type VolumeBackups } from './volume-backups/volume-backups.ts';
import { withVolumeCommands } from './volume-backups/with-volume-commands.ts';

/** Runs a node until a signal asks it to end. Containers, containerd and the proxy continue to run. */
export async function runAgent(flags: AgentOptions): Promise<void> {
  // Standard input can be read only once.
  const { tokenFile, ...others } = flags;
  const options: AgentOptions = tokenFile === '-' ? { ...others, token: readToken(flags) ?? '' } : flags;
  const startToken = readOptionalToken(options);
  // Check these options first, so that a mistake ends the command before it changes anything.
  const health = { eviction: evictionPolicy(options), imageDiskLimits: imageDiskLimits(options) };
  shutdownGrace(options);
  checkWireGuardOptions(options);
  const additions = await readAdditions(options);
  const { containerRuntimeEndpoint: endpoint } = options;
  const world = createSystemWorld(options.logLevel);
  const { time, logger } = world;
  const recorder = await waitForNode(world, options);
  const nodeName = nodeNameOf(options);
  // Checks the name before the cluster creates a Node with it.
  const pathsIn = (cluster = 'any'): NodePaths => nodePaths({ cluster, node: nodeName, home: options.dataDir });
  const { root } = pathsIn();
  if (options.runtime === 'containerd')
    await enterMountNamespace(pathsIn(readNodeIdentity(root)?.clusterName), options);
  hideToken();
  await checkKernelParameters(logger, options.protectKernelDefaults ?? false);
  const host = options.runtime === 'containerd' ? await requireContainerHost(root, endpoint !== undefined) : undefined;
  mkdirSync(root, { recursive: true, mode: 0o711 });
  const machine = { time, logger, network: machineNetwork };
  const own = await findNodeAddress(machine, options, root);
  const { address } = own;
  const noteEnd = (error: unknown): void => {
    // An agent whose address has changed starts again by itself.
    if (!hasCode(error, 'address-changed')) recorder.refused(error);
    if (hasCode(error, 'machine-removed')) noteRemoval(root, startToken);
  };
  const refuse = (error: unknown): never => {
    noteEnd(error);
    throw error;
  };
  await refuseCopiedNode(root, address, options.kubeletPort).catch(refuse);
  const joinDeps = { time, logger, connect: connectToMembers };
  const identity = await identifyNode(joinDeps, options, root, nodeName, address).catch(refuse);
  recorder.started(identity);
  const tasks = createProcessTasks(world);
  const held = holdIdentity(root, identity);
  const moved = own.untilChanged(async () => held.current().endpoints.map(hostOf));
  const metrics = agentMetrics(world);
  const transport = connectNode({ time, logger, metrics, tasks }, held, address, options.join);
  const client = createApiClient(createRequestMetrics(metrics, time).measure('kubelet', transport), { time });
  const name = holdName({ client, time, logger, tasks }, nodeName, () => marksOf(held));
  // With a wrong address, the cluster may never answer.
  await Promise.race([name.confirmed, moved.then((error) => Promise.reject(error))]).catch(refuse);
  const paths = pathsIn(identity.clusterName);
  const seen = host ? await takePaths(logger, paths, host, options) : ownPaths(paths, options);
  const podCidr =
    options.podCidr ?? (await podRangeOf({ client, time, logger }, nodeName, cloudNodeOf(options), taintsOf(options)));
  const registration = { labels: labelsOf(options), taints: taintsOf(options), maxPods: maxPodsOf(options, podCidr) };
  const { addresses, changed } = nodeAddresses(machine, options, address, podCidr);
  const supervisor = createSupervisor(world, { tableFile: join(root, 'run', 'agent.json') });
  const egress = options.egress ?? identity.network.egress ?? 'on';
  const pulls = pullEnvironment(options.pullProxy, egress, [identity.network.podCidr, identity.network.serviceCidr]);
  const setup = {
    paths,
    podCidr,
    endpoint,
    additions,
    hasPodNetwork: options.podNetwork !== 'off',
    streamIdleTimeoutMs: options.streamingConnectionIdleTimeout,
  };
  const encrypts = host && options.nodeRoutes === 'wireguard';
  const publicKey = encrypts ? await prepareWireGuard(logger, root, identity.network.podCidr, podCidr) : undefined;
  const network = host && (await readNodeNetwork(logger, options, addresses, podCidr, publicKey));
  const runtime = host
    ? await startRealRuntime(
        world,
        supervisor,
        { ...setup, host, mtu: network?.mtu, hasStandardPaths: seen.choice === 'standard' },
        pulls,
      )
    : startSimulatedRuntime(world, podCidr);
  const { httpAccessLog = defaults.httpAccessLog, httpThreads = defaults.httpThreads } = options;
  const proxyFlags = [
    ...['--node-ip', addresses.join(), '--pod-cidr', podCidr, ...(encrypts ? ['--wireguard'] : [])],
    ...flagsFor('proxy', { ...options, egress, httpAccessLog, httpThreads }),
  ];
  if (host) keepProxy(supervisor, root, proxyFlags);
  const cni = host?.cniBin && setup.hasPodNetwork && { cniNetwork: paths.cniNetwork, cniBin: host.cniBin };
  if (cni) tasks.start('keep the host ports', (signal) => keepHostPorts({ ...world, ...runtime }, cni, signal));
  // PersistentVolumes name this path, so it is the same with either choice of paths.
  const volumesDirectory = persistentVolumesDirectory({ rootDirectory: paths.kubelet });
  const places = { directory: volumesDirectory, podsDirectory: podsDirectory(seen) };
  const keeperDeps = { ...world, files: runtime.files, records: createVolumeRecords(client, time) };
  const keeperOf = host && ((copies: VolumeSource) => createVolumeKeeper({ ...keeperDeps, copies }, places));
  const backups = createVolumeBackups(
    { time, logger, random: world.random, transport, client, metrics, keeperOf },
    { root, nodeName, volumesDirectory },
    tasks.signal,
  );
  tasks.start('back up volumes', backups.keep);
  const routes = nodeRoutes(paths, runtime, tasks.signal);
  const place = {
    held,
    paths,
    seen,
    volumesDirectory,
    addresses,
    podCidr,
    annotations: network?.annotations,
    routes,
    health,
  };
  const pulling = host ? withClusterRegistries({ ...world, client, tasks }, runtime, paths, options) : runtime;
  const kubelet = await startKubelet(
    world,
    { client, metrics, runtime: pulling, backups },
    { ...place, ...registration, ...kubeletSettings(options) },
  );
  logger.log('info', 'kubelet started', { node: nodeName, address, podCidr });
  const lost = Promise.race([name.lost, moved, changed]).then((error) => giveUp(world, supervisor, error, noteEnd));
  const isAsked = await Promise.race([tasks.untilEnd().then((why) => why.startsWith('SIG')), lost.then(() => false)]);
  const askedMs = time.monotonic();
  const end = isAsked ? await podsAtEnd(options) : ({ type: 'leave' } as const);
  if (end.type === 'end') await kubelet.shutDown(end.grace);
  if (end.type === 'leave') logger.log('info', 'ending; containers keep running');
  supervisor.release();
  const stopped = Promise.all([tasks.stop(), kubelet.stop()]);
  const node = { ...runtime, name: nodeName, address, rootDirectory: seen.rootDirectory };
  if (end.type === 'suspend') await suspendNode({ time, logger, client }, node, stopped, askedMs + end.limitMs);
  else await stopped;
  runtime.close();
  process.exit();
}

/** The annotations of the Node that name its key and the CA that it trusts. */
function marksOf(held: HeldIdentity) {
  const { keys, caPem } = held.current();
  return { [nodeKeyAnnotation]: nodeKeyOf(keys.kubeletClient), [caAnnotation]: caMark(caPem) };
}

/** Prepares the end of an agent that has lost its name or its address. */
async function giveUp(
  { logger }: World,
  supervisor: Supervisor,
  error: Error,
  noteEnd: (error: Error) => void,
): Promise<void> {
  logger.log('error', 'this agent must stop', { error: error.message });
  process.exitCode = 1;
  noteEnd(error);
  // The cluster refuses the proxy too, and its ports must be free for the next node on this machine.
  if (isNameLost(error)) await supervisor.drop('proxy');
}

function agentMetrics({ time }: World): Metrics {
  const metrics = createMetrics();
  addProcessMetrics(metrics);
  addVersionMetric(metrics, thisVersion());
  metrics.reading('trireme_node_time_seconds', "This machine's clock.", 'gauge', () => time.now() / 1000);
  return metrics;
}

/** The settings of the kubelet that follow from the flags alone. */
function kubeletSettings(options: AgentOptions) {
  return {
    port: options.kubeletPort,
    cloud: cloudNodeOf(options),
    externalIps: options.nodeExternalIp?.split(','),
    staticPodPath: options.podManifestPath,
    reserved: options.systemReserved,
    seccompDefault: options.seccompDefault ?? defaults.seccompDefault,
    podPidsLimit: options.podMaxPids ?? defaults.podMaxPids,
    recordSizes: {
      usageMaxBytes: options.usageMaxSize ?? defaults.usageMaxSize,
      logsMaxBytes: options.logsMaxSize ?? defaults.logsMaxSize,
    },
    hostConfiguration: {
      protectKernelDefaults: options.protectKernelDefaults ?? false,
      streamingConnectionIdleTimeout: durationText(options.streamingConnectionIdleTimeout),
      rotateCertificates: true,
      serverTLSBootstrap: true,
    },
  };
}

interface KubeletPlace {
  readonly held: HeldIdentity;
  readonly paths: NodePaths;
  /** The kubelet listens on the first. */
  readonly addresses: readonly string[];
  /** 0: the system chooses one. */
  readonly port: number;
  readonly podCidr: string;
  readonly annotations: Readonly<Record<string, string>> | undefined;
  readonly cloud: CloudNode | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly maxPods: number;
  readonly externalIps: readonly string[] | undefined;
  readonly seen: KubeletPaths;
  readonly volumesDirectory: string;
  readonly routes: ReturnType<typeof nodeRoutes>;
  readonly staticPodPath: string | undefined;
  readonly reserved: AgentOptions['systemReserved'];
  readonly seccompDefault: boolean | undefined;
  readonly podPidsLimit: number | undefined;
  readonly recordSizes: { readonly usageMaxBytes: number | undefined; readonly logsMaxBytes: number | undefined };
  readonly hostConfiguration: Readonly<Record<string, unknown>>;
  readonly health: { readonly eviction: EvictionPolicy; readonly imageDiskLimits: ImageDiskLimits };
}

/** Starts the kubelet and serves its API over HTTPS. */
async function startKubelet(
  { time, random, logger }: World,
  {
    client,
    metrics,
    runtime,
    backups,
  }: {
    readonly client: ApiClient;
    readonly metrics: Metrics;
    readonly runtime: NodeRuntime;
    readonly backups: VolumeBackups;
  },
  place: KubeletPlace,
): Promise<Pick<NodeAgent, 'stop' | 'shutDown'>> {
  const { held, paths, addresses, port, podCidr, reserved, externalIps, maxPods } = place;
  const { root } = paths;
  const { nodeName, network } = held.current();
  // The node's status needs the port, so the server has to listen before the kubelet exists.
  let handler: HttpHandler = async () => ({ status: 503, headers: {}, body: new Uint8Array() });
  const server = await createHttpsServer({
    handler: (request, peer) => handler(request, peer),
    listen: [{ host: addresses[0] ?? '', port }],
    tls: kubeletTls(held),
    logger,
  });
  // The library is large, and few pods have certificates.
  const createPodKey = async (keyType: string) => (await import('@trireme/pki')).createPodKey(keyType);
  const ofMachine = { ...runtime, createPodKey, readNodeDns: readMachineResolvConf };
  const ports = { ...ofMachine, time, random, logger, metrics, client, volumeKeeper: backups.keeper };
  const agent = createNodeAgent(ports, {
    nodeName,
    facts: { ...(await readMachineFacts(root)), maxPods, reserved, internalIps: addresses, externalIps },
    version: kubeletVersionOf(kubernetesVersion, thisVersion()),
    annotations: place.annotations,
    cloud: place.cloud,
    routes: place.routes,
    labels: place.labels,
    taints: place.taints,
    rootDirectory: place.seen.rootDirectory,
    volumesDirectory: place.volumesDirectory,
    logDirectory: place.seen.logDirectory,
    staticPodPath: place.staticPodPath,
    ...place.health,
    seccompDefault: place.seccompDefault,
    podPidsLimit: place.podPidsLimit,
    ...place.recordSizes,
    hostConfiguration: place.hostConfiguration,
    keptImages: [defaultSandboxImage, ...Object.keys(localImages)],
    localImages: runtime.localImages,
    rootCgroup: rootCgroupOf(paths),
    clusterDns: [network.dnsAddress],
    clusterDomain: network.clusterDomain,
    port: server.addresses[0]?.port ?? port,
    podCidrs: splitRanges(podCidr),
  });
  const routes = withUpgradeRoutes({ time, logger }, root, withVolumeCommands(backups, agent.handler));
  handler = withNeighbourMetrics(routes, () => readProxyMetrics(root));
  await agent.start();
  return {
    shutDown: agent.shutDown,
    async stop() {
      await agent.stop();
      await server.close();
    },
  };
}

/** The serving certificate of the kubelet. It changes while the kubelet runs. */
function kubeletTls(held: HeldIdentity): () => ServerTls {
  let known: { readonly identity: NodeIdentity; readonly tls: ServerTls } | undefined;
  return () => {
    const identity = held.current();
    if (known?.identity !== identity) {
      const { kubeletServing: cert, keys, caPem: clientCa } = identity;
      known = { identity, tls: { cert, key: keys.kubeletServing, clientCa } };
    }
    return known.tls;
  };
}

/** Runs service rules, routes and DNS in a separate process, so that they work while the kubelet restarts. */
function keepProxy(supervisor: Supervisor, root: string, flags: readonly string[]): void {
  const self = thisProgram();
  supervisor.keep({
    name: 'proxy',
    command: self.node,
    args: [...self.args, 'proxy', '--directory', root, ...flags],
    revision: revisionOf(self, flags),
    logFile: join(root, 'logs', 'proxy.log'),
  });
}

async function readProxyMetrics(root: string): Promise<string> {
  const sockets = [metricsSocket(root, 'proxy'), metricsSocket(root, 'http')];
  return (await Promise.all(sockets.map(readMetrics))).join('');
}
