import { kubernetesVersion } from '@trireme/base/kubernetes-release';
import type { Metrics } from '@trireme/base/metrics';
import type { ApiClient } from '@trireme/client';
import type {
  BuiltInStorage,
  ClaimDrivers,
  ContainerRuntime,
  CreatePodKey,
  DevicePlugins,
  HttpRequest,
  HttpResponse,
  Logger,
  NodeFiles,
  NodePrograms,
  PodWatchdog,
  Prober,
  Random,
  StorageDrivers,
  Time,
} from '@trireme/ports';
import { type CloudNode, providedNodeIpAnnotation } from '@trireme/rules/nodes';
import { volumesDirectoryAnnotation } from '@trireme/rules/volumes';
import type { Node, Taint } from '@trireme/schema/types/core/v1';
import type { EvictionPolicy } from '../node/eviction-policy.ts';
import type { ImageDiskLimits } from '../node/image-garbage.ts';
import type { IsolationPolicy } from '../node/isolation-admission.ts';
import type { NodeFacts, NodeSettings } from '../node/node-status.ts';
import { persistentVolumesDirectory } from '../pod-paths.ts';
import type { DnsSettings } from '../sandbox/pod-network-files.ts';
import type { PodSettings } from '../sandbox/sandbox-config.ts';
import type { LogRotationLimits } from './periodic/log-rotation.ts';
import type { LocalImages } from './runtime/local-images.ts';
import type { AllowedClients } from './server/client-access.ts';
import type { SimulatedNodeHooks } from './simulated-node-hooks.ts';
import type { VolumeKeeper } from './volumes/identity/volume-keeper.ts';

/** What a node's agent takes from its surroundings: the API, a container runtime, files and probes. */
export interface NodePorts {
  readonly client: ApiClient;
  readonly runtime: ContainerRuntime;
  readonly files: NodeFiles;
  /** Reads `staticPodPath`, for a node whose other files are in memory. Default `files`. */
  readonly staticPodFiles?: NodeFiles | undefined;
  readonly prober: Prober;
  /** Whether the node has paused a pod, as for a backup, since a monotonic time. A probe that fails then does not count. */
  readonly wasPaused?: ((podUid: string, sinceMs: number) => boolean) | undefined;
  /** Only for the nodes of a copy of a cluster. */
  readonly imitation?: SimulatedNodeHooks | undefined;
  /** Absent: the node does not fence, so its pods do not fail over. */
  readonly watchdog?: PodWatchdog | undefined;
  /** Absent: the node has no storage drivers. */
  readonly storage?: StorageDrivers | undefined;
  /** Absent: the node has no replicated volumes. */
  readonly builtInStorage?: BuiltInStorage | undefined;
  /** Absent: the node has no device plugins. */
  readonly devicePlugins?: DevicePlugins | undefined;
  /** Reads the resolv.conf of the node for each new sandbox. Absent: the option `nodeDns` counts. */
  readonly readNodeDns?: (() => Promise<DnsSettings>) | undefined;
  /** Absent: pods get no certificates. */
  readonly createPodKey?: CreatePodKey | undefined;
  /** Absent: pods start once their ResourceClaims are allocated, without a driver and without devices. */
  readonly claimDrivers?: ClaimDrivers | undefined;
  /** Absent: the node mounts no volumes of NFS or iSCSI. */
  readonly programs?: NodePrograms | undefined;
  /** Absent on a simulated node: its volumes have no data to lose, so it creates the directories that it does not find. */
  readonly volumeKeeper?: VolumeKeeper | undefined;
  /**
   * Only without `volumeKeeper`: called with the name of a volume of the built-in provisioner whose directory is missing. If it is still
   * missing afterwards, the kubelet creates an empty one. If the call throws, the pod waits.
   */
  readonly restoreVolume?: ((name: string) => Promise<void>) | undefined;
  readonly time: Time;
  readonly random: Random;
  readonly logger: Logger;
  /**
   * The kubelet registers its metrics here, and prints the registry at /metrics. Each kubelet needs another registry.
   * Optional.
   */
  readonly metrics?: Metrics | undefined;
}

export interface KubeletOptions {
  readonly nodeName: string;
  readonly facts: NodeFacts;
  /** For a simulated node: the node whose size, system and troubles it reports as its own. */
  readonly model?: Node | undefined;
  /** Default /var/lib/kubelet. */
  readonly rootDirectory?: string | undefined;
  /** For the volumes of the built-in provisioner. Default: `persistent-volumes` in `rootDirectory`. */
  readonly volumesDirectory?: string | undefined;
  /** Default /var/log/pods. The directory `containers` beside it has links to the logs, for log collectors. */
  readonly logDirectory?: string | undefined;
  /** Default /kubepods. Nodes that share a host need different ones. */
  readonly rootCgroup?: string | undefined;
  /** The directory with the static pods of the node, as YAML or JSON files. Default none. */
  readonly staticPodPath?: string | undefined;
  /** Addresses of the cluster DNS. Default none: pods use the DNS of the node. */
  readonly clusterDns?: readonly string[] | undefined;
  /** Default 'cluster.local'. */
  readonly clusterDomain?: string | undefined;
  /** The resolv.conf of the node, for pods with dnsPolicy Default. */
  readonly nodeDns?: DnsSettings | undefined;
  /** The port of the HTTPS API, as the node's status shows it. Default 10250. */
  readonly port?: number | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly taints?: readonly Taint[] | undefined;
  /** As upstream's `--cloud-provider external`. Default: the node is in no cloud. */
  readonly cloud?: CloudNode | undefined;
  readonly podCidrs?: readonly string[] | undefined;
  /** The ranges of all pods of the cluster, if a network plugin chooses addresses. A pod with another address gets a warning. */
  readonly pluginRanges?: (() => readonly string[]) | undefined;
  /** The kubelet version in the node's status. Default: the version of Kubernetes. */
  readonly version?: string | undefined;
  /**
   * When the node reports pressure, refuses pods and evicts them. Default: nothing is measured. `defaultEvictionPolicy` is
   * upstream's.
   */
  readonly eviction?: EvictionPolicy | undefined;
  /** Default `defaultImageDiskLimits`, which are upstream's. */
  readonly imageDiskLimits?: ImageDiskLimits | undefined;
  /** Full names of images that garbage collection keeps, such as the image of sandboxes. Default none. */
  readonly keptImages?: readonly string[] | undefined;
  /** Images that the node builds itself. List them in `keptImages` too. Default none. */
  readonly localImages?: LocalImages | undefined;
  /** Containers without a seccomp profile get that of the runtime, unless they are privileged. Default true. */
  readonly seccompDefault?: boolean | undefined;
  /** The most processes and threads of a pod; -1: no limit. Default `defaultPodPidsLimit`. */
  readonly podPidsLimit?: number | undefined;
  /** When the log of a container is rotated. Default: five files of 10 MiB. */
  readonly logLimits?: LogRotationLimits | undefined;
  /**
   * Fields of upstream's KubeletConfiguration that the surroundings of the kubelet apply, for example to certificates and
   * streams. Shown at /configz with the kubelet's own.
   */
  readonly hostConfiguration?: Readonly<Record<string, unknown>> | undefined;
  /** Asks another process of the node: 'proxy' for the lookups of an address, 'http' for a route's evidence. Undefined: no answer. */
  readonly askNeighbour?: ((process: 'proxy' | 'http', subject: string) => Promise<unknown>) | undefined;
  /** Further routes of the kubelet's API, by the first segment of their path. They get only authorized requests. */
  readonly routes?: ReadonlyMap<string, (request: HttpRequest) => Promise<HttpResponse>> | undefined;
  /** Kernel parameters that pods may set beyond the safe ones: 'net.core.somaxconn', 'kernel.msg*'. Default none. */
  readonly allowedUnsafeSysctls?: readonly string[] | undefined;
  /** The most disk space for past usage; 0: none is recorded. Default 64 MiB. */
  readonly usageMaxBytes?: number | undefined;
  /** The most disk space for the logs of removed containers; 0: none are kept. Default 256 MiB. */
  readonly logsMaxBytes?: number | undefined;
  /** The longest time between two reports of the node's status, if nothing changes. Default 300 000. */
  readonly statusReportMs?: number | undefined;
  /** The lease is renewed four times within its duration. Default 40. */
  readonly leaseDurationSeconds?: number | undefined;
}

const defaultRoot = '/var/lib/kubelet';

/** Enough for large databases and Java servers, and few enough that a fork bomb leaves the node usable. */
const defaultPodPidsLimit = 4096;

type PodOptions = Omit<KubeletOptions, 'nodeName' | 'facts'> & {
  readonly facts: Pick<NodeFacts, 'memoryBytes' | 'cgroupVersion' | 'limitsSwap' | 'seLinux'>;
};

export function podSettings({ facts, ...options }: PodOptions): PodSettings {
  const { rootDirectory = defaultRoot, podPidsLimit = defaultPodPidsLimit } = options;
  return {
    rootDirectory,
    volumesDirectory: options.volumesDirectory,
    podPidsLimit: podPidsLimit > 0 ? podPidsLimit : undefined,
    seccomp: { profileRoot: `${rootDirectory}/seccomp`, confinesByDefault: options.seccompDefault ?? true },
    logDirectory: options.logDirectory ?? '/var/log/pods',
    rootCgroup: options.rootCgroup ?? '/kubepods',
    memoryBytes: facts.memoryBytes,
    cgroupVersion: facts.cgroupVersion ?? 1,
    limitsSwap: facts.limitsSwap,
    seLinux: facts.seLinux,
    pluginRanges: options.pluginRanges,
    clusterDns: {
      servers: options.clusterDns ?? [],
      domain: options.clusterDomain ?? 'cluster.local',
      node: options.nodeDns ?? { servers: [], searches: [], options: [] },
    },
  };
}

export function nodeSettings(options: KubeletOptions): NodeSettings {
  return {
    nodeName: options.nodeName,
    facts: options.facts,
    model: options.model,
    kubeletVersion: options.version ?? kubernetesVersion,
    kubeletPort: options.port ?? 10_250,
    labels: options.labels ?? {},
    annotations: {
      ...options.annotations,
      ...(options.cloud && { [providedNodeIpAnnotation]: options.facts.internalIps.join() }),
      [volumesDirectoryAnnotation]: persistentVolumesDirectory({
        ...options,
        rootDirectory: options.rootDirectory ?? defaultRoot,
      }),
    },
    taints: options.taints ?? [],
    cloud: options.cloud,
    podCidrs: options.podCidrs ?? [],
    eviction: options.eviction,
  };
}

export function isolationPolicy(options: KubeletOptions, { features }: ContainerRuntime): IsolationPolicy {
  const { facts, allowedUnsafeSysctls = [] } = options;
  return {
    kernelVersion: facts.info.kernelVersion,
    allowedUnsafe: allowedUnsafeSysctls,
    // A simulated runtime reports no features, and runs nothing that the host's kernel would have to confine.
    appArmor: facts.appArmor || !features,
  };
}

/** Client certificates that may use the whole HTTPS API. The API server decides about other clients. */
export const allowedClients: AllowedClients = {
  names: ['kube-apiserver-kubelet-client'],
  organizations: ['system:masters'],
};
