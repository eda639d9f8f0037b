import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type NodePaths, nodePaths } from '@trireme/adapter-containerd';
import { machineNetwork } from '@trireme/adapter-host-network';
import { createSupervisor, revisionOf, type Supervisor, thisProgram, thisVersion } from '@trireme/adapter-supervisor';
import { addProcessMetrics, createProcessTasks, createSystemWorld } from '@trireme/adapter-system';
import { hasCode } from '@trireme/base';
import { createMetrics, type Metrics } from '@trireme/base/metrics';
import { createApiClient, createRequestMetrics } from '@trireme/client';
import { persistentVolumesDirectory, podsDirectory } from '@trireme/kubelet';
import { createVolumeKeeper, createVolumeRecords, type VolumeSource } from '@trireme/kubelet/host';
import { caAnnotation, caMark, nodeKeyAnnotation } from '@trireme/membership';
import { hostOf } from '@trireme/membership/host';
import { connectToMembers, hideToken, nodeKeyOf, readOptionalToken, readToken } from '@trireme/membership/node';
import type { World } from '@trireme/ports';
import { defaults, flagsFor } from '@trireme/settings';
import { addVersionMetric } from '@trireme/upgrade-api/node';
import { type AgentOptions, cloudNodeOf } from './agent-options.ts';
import { evictionPolicy, imageDiskLimits } from './eviction-policy.ts';
import { connectNode } from './identity/connect-node.ts';
import { type HeldIdentity, holdIdentity } from './identity/held-identity.ts';
import { holdName, isNameLost } from './identity/hold-name.ts';
import { identifyNode } from './identity/identify-node.ts';
import { refuseCopiedNode, waitForNode } from './identity/node-data.ts';
import { clusterCidrOf, readNodeIdentity } from './identity/node-identity.ts';
import { noteRemoval } from './identity/removal.ts';
import { keepHostPorts } from './keep-host-ports.ts';
import { checkKernelParameters } from './kernel-parameters.ts';
import { findNodeAddress, nodeAddresses } from './node-address.ts';
import { nodeNameOf } from './node-name.ts';
import { readNodeNetwork } from './node-network.ts';
import { startReplication } from './node-replication.ts';
import { nodeRoutes } from './node-routes.ts';
import { readAdditions, requireContainerHost, startRealRuntime, startSimulatedRuntime } from './node-runtime.ts';
import { checkWireGuardOptions, prepareWireGuard } from './node-wireguard.ts';
import { podRangeOf } from './pod-range.ts';
import { rootCgroupOf } from './process-watchdog.ts';
import { pullEnvironment } from './pull-environment.ts';
import { labelsOf, maxPodsOf, taintsOf } from './registration.ts';
import { withClusterRegistries } from './registries/with-cluster-registries.ts';
import { podsAtEnd, shutdownGrace } from './shutdown-grace.ts';
import { kubeletSettings, startKubelet } from './start-kubelet.ts';
import { reportStop, suspendNode } from './suspend-node.ts';
import { enterMountNamespace, ownPaths, takePaths } from './take-paths.ts';
import { startInstants } from './volume-backups/instant/start-instants.ts';
import { createReplicatedData, withRestoreGuard } from './volume-backups/replicated-data.ts';
import { createVolumeBackups } from './volume-backups/volume-backups.ts';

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
  const clusterCidr = clusterCidrOf(held.current());
  const pulls = pullEnvironment(options.pullProxy, egress, [clusterCidr, identity.network.serviceCidr]);
  const setup = {
    paths,
    podCidr,
    endpoint,
    additions,
    hasPodNetwork: options.podNetwork !== 'off',
    streamIdleTimeoutMs: options.streamingConnectionIdleTimeout,
  };
  const encrypts = host && options.nodeRoutes === 'wireguard';
  const publicKey = encrypts ? await prepareWireGuard(logger, root, clusterCidr, podCidr) : undefined;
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
  const replication =
    host &&
    (await startReplication(
      { ...world, client, transport, tasks, metrics, files: runtime.files },
      { root, nodeName, address, encryptedCidr: encrypts ? podCidr : undefined, volumeGroup: options.volumeGroup },
    ));
  const instantPlace = { ...places, ...health, nodeName, rootCgroup: rootCgroupOf(paths) };
  const pausing = host && (await startInstants({ ...world, ...runtime, client }, instantPlace));
  const replicated = replication && createReplicatedData(replication.volumes);
  const backups = createVolumeBackups(
    {
      time,
      logger,
      random: world.random,
      transport,
      client,
      metrics,
      keeperOf,
      replicated,
      instants: pausing?.instants,
    },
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
  const sites = { ...places, keeper: backups.keeper, series: backups.series, replication, files: runtime.files };
  const pulling = host
    ? withClusterRegistries({ ...world, client, tasks }, { ...runtime, ...pausing?.kubeletPorts }, paths, options)
    : runtime;
  const kubelet = await startKubelet(
    world,
    {
      client,
      metrics,
      runtime: pulling,
      sites,
      backups,
      builtInStorage: replication && withRestoreGuard(replication.storage, backups.fill),
    },
    { ...place, ...registration, ...kubeletSettings(options) },
  );
  logger.log('info', 'kubelet started', { node: nodeName, address, podCidr });
  const lost = Promise.race([name.lost, moved, changed]).then((error) => giveUp(world, supervisor, error, noteEnd));
  const isAsked = await Promise.race([tasks.untilEnd().then((why) => why.startsWith('SIG')), lost.then(() => false)]);
  const askedMs = time.monotonic();
  const order = kubelet.powerOrder();
  const end = isAsked ? await podsAtEnd({ ...options, isOrdered: order !== undefined }) : ({ type: 'leave' } as const);
  if (end.type === 'end') await kubelet.shutDown(end.grace);
  if (end.type === 'leave') logger.log('info', 'ending; containers keep running');
  supervisor.release();
  const stopped = Promise.all([tasks.stop(), kubelet.stop()]);
  const node = { ...runtime, name: nodeName, address, rootDirectory: seen.rootDirectory };
  if (end.type === 'suspend') await suspendNode({ time, logger, client }, node, stopped, askedMs + end.limitMs);
  else await stopped;
  if (end.type !== 'leave') await replication?.release();
  if (isAsked && order) await reportStop({ time, logger, client }, nodeName, order.id);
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
