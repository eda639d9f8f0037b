import { defaultSandboxImage, localImages, type NodePaths } from '@trireme/adapter-containerd';
import { createHttpsServer, type ServerTls } from '@trireme/adapter-http';
import { readMachineFacts } from '@trireme/adapter-node-os';
import { thisVersion } from '@trireme/adapter-supervisor';
import { metricsSocket, readEvidence, readMetrics, withNeighbourMetrics } from '@trireme/adapter-system';
import { splitRanges } from '@trireme/base';
import { kubernetesVersion } from '@trireme/base/kubernetes-release';
import type { Metrics } from '@trireme/base/metrics';
import type { ApiClient } from '@trireme/client';
import { durationText, type EvictionPolicy, type ImageDiskLimits } from '@trireme/kubelet';
import { createNodeAgent, type NodeAgent } from '@trireme/kubelet/host';
import type { BuiltInStorage, HttpHandler, World } from '@trireme/ports';
import type { CloudNode } from '@trireme/rules/nodes';
import type { Taint } from '@trireme/schema/types/core/v1';
import { defaults } from '@trireme/settings';
import { kubeletVersionOf, type PowerOrder } from '@trireme/upgrade-api';
import { createMachinePower, withUpgradeRoutes } from '@trireme/upgrade-api/node';
import { type AgentOptions, cloudNodeOf } from './agent-options.ts';
import type { HeldIdentity } from './identity/held-identity.ts';
import { clusterCidrOf, type NodeIdentity } from './identity/node-identity.ts';
import { readMachineResolvConf } from './machine-resolv-conf.ts';
import type { nodeRoutes } from './node-routes.ts';
import type { NodeRuntime } from './node-runtime.ts';
import { rootCgroupOf } from './process-watchdog.ts';
import type { KubeletPaths } from './take-paths.ts';
import type { VolumeBackups } from './volume-backups/volume-backups.ts';
import { withVolumeCommands } from './volume-backups/with-volume-commands.ts';
import type { SiteDeps } from './volume-transfers/volume-sites.ts';
import { withVolumeTransfers } from './volume-transfers/with-volume-transfers.ts';

/** The settings of the kubelet that follow from the flags alone. */
export function kubeletSettings(options: AgentOptions) {
  return {
    port: options.kubeletPort,
    cloud: cloudNodeOf(options),
    externalIps: options.nodeExternalIp?.split(','),
    hasPlugin: options.podNetwork === 'off',
    staticPodPath: options.podManifestPath,
    reserved: options.systemReserved,
    seccompDefault: options.seccompDefault ?? defaults.seccompDefault,
    podPidsLimit: options.podMaxPids ?? defaults.podMaxPids,
    logLimits: {
      maxSizeBytes: options.containerLogMaxSize ?? defaults.containerLogMaxSize,
      maxFiles: options.containerLogMaxFiles ?? defaults.containerLogMaxFiles,
    },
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
  readonly hasPlugin: boolean;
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
  readonly logLimits: { readonly maxSizeBytes: number; readonly maxFiles: number };
  readonly recordSizes: { readonly usageMaxBytes: number | undefined; readonly logsMaxBytes: number | undefined };
  readonly hostConfiguration: Readonly<Record<string, unknown>>;
  readonly health: { readonly eviction: EvictionPolicy; readonly imageDiskLimits: ImageDiskLimits };
}

/** Starts the kubelet and serves its API over HTTPS. */
export async function startKubelet(
  { time, random, logger }: World,
  {
    client,
    metrics,
    runtime,
    backups,
    builtInStorage,
    sites,
  }: {
    readonly client: ApiClient;
    readonly metrics: Metrics;
    readonly runtime: NodeRuntime;
    readonly backups: VolumeBackups;
    readonly builtInStorage: BuiltInStorage | undefined;
    readonly sites: SiteDeps;
  },
  place: KubeletPlace,
): Promise<Pick<NodeAgent, 'stop' | 'shutDown'> & { powerOrder(): PowerOrder | undefined }> {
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
  const ports = { ...ofMachine, time, random, logger, metrics, client, builtInStorage, volumeKeeper: backups.keeper };
  const agent = createNodeAgent(ports, {
    nodeName,
    facts: { ...(await readMachineFacts(root)), maxPods, reserved, internalIps: addresses, externalIps },
    version: kubeletVersionOf(kubernetesVersion, thisVersion()),
    annotations: place.annotations,
    cloud: place.cloud,
    routes: place.routes,
    askNeighbour: (process, subject) => readEvidence(metricsSocket(root, process), subject),
    labels: place.labels,
    taints: place.taints,
    rootDirectory: place.seen.rootDirectory,
    volumesDirectory: place.volumesDirectory,
    logDirectory: place.seen.logDirectory,
    staticPodPath: place.staticPodPath,
    ...place.health,
    seccompDefault: place.seccompDefault,
    podPidsLimit: place.podPidsLimit,
    logLimits: place.logLimits,
    ...place.recordSizes,
    hostConfiguration: place.hostConfiguration,
    keptImages: [defaultSandboxImage, ...Object.keys(localImages)],
    localImages: runtime.localImages,
    rootCgroup: rootCgroupOf(paths),
    clusterDns: [network.dnsAddress],
    clusterDomain: network.clusterDomain,
    port: server.addresses[0]?.port ?? port,
    podCidrs: splitRanges(podCidr),
    pluginRanges: place.hasPlugin ? () => splitRanges(clusterCidrOf(held.current())) : undefined,
  });
  const withVolumes = withVolumeTransfers(time, sites, withVolumeCommands(backups, agent.handler));
  const power = createMachinePower('node');
  const routes = withUpgradeRoutes({ time, logger, power }, root, withVolumes);
  handler = withNeighbourMetrics(routes, () => readProxyMetrics(root));
  await agent.start();
  return {
    powerOrder: power.taken,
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

async function readProxyMetrics(root: string): Promise<string> {
  const sockets = [metricsSocket(root, 'proxy'), metricsSocket(root, 'http')];
  return (await Promise.all(sockets.map(readMetrics))).join('');
}
