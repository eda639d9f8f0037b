import { canonicalQuantity, timeText } from '@trireme/api-machinery';
import type { ImageInfo, RuntimeCondition, RuntimeFeatures } from '@trireme/ports';
import { type CloudNode, cloudNodeSpec, networkNotReady } from '@trireme/rules/nodes';
import { declaredFeatures } from '@trireme/rules/pods';
import type {
  Node,
  NodeAddress,
  NodeCondition,
  NodeStatus,
  NodeSystemInfo,
  Taint,
} from '@trireme/schema/types/core/v1';
import { type EvictionPolicy, reservedForEviction } from './eviction-policy.ts';
import { type PressureCondition, pressureConditions } from './node-pressure.ts';

/** The conditions that every CRI runtime must report. Others do not affect the node. */
const required = [
  { type: 'RuntimeReady', what: 'container runtime not ready' },
  { type: 'NetworkReady', what: networkNotReady },
] as const;

/** The properties of a machine. They do not change while the kubelet runs. */
export interface NodeFacts {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly ephemeralStorageBytes: number;
  readonly maxPods: number;
  /** Default 1. */
  readonly cgroupVersion?: 1 | 2 | undefined;
  /** Groups of cgroup v2 can have a limit of swap. Default false. */
  readonly limitsSwap?: boolean | undefined;
  /** The kernel enforces SELinux. Default false. */
  readonly seLinux?: boolean | undefined;
  /** The kernel enforces AppArmor profiles. Default false. */
  readonly appArmor?: boolean | undefined;
  /** The most processes and threads that the kernel allows. Absent: unknown, and pods have no common limit. */
  readonly maxPids?: number | undefined;
  /** Resources for the system, which pods cannot use. */
  readonly reserved?:
    | { readonly cpuMillis: number; readonly memoryBytes: number; readonly pids?: number | undefined }
    | undefined;
  readonly info: Omit<NodeSystemInfo, 'containerRuntimeVersion' | 'kubeletVersion' | 'kubeProxyVersion'>;
  /** The first one is the address that other nodes use. */
  readonly internalIps: readonly string[];
  /** The addresses at which clients outside reach the node. Default none. */
  readonly externalIps?: readonly string[] | undefined;
}

export interface NodeSettings {
  readonly nodeName: string;
  readonly facts: NodeFacts;
  /** For a simulated node: the node whose size, system and troubles it reports as its own. */
  readonly model?: Node | undefined;
  readonly kubeletVersion: string;
  readonly kubeletPort: number;
  readonly labels: Readonly<Record<string, string>>;
  /** Annotations that the kubelet owns and corrects. */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly taints: readonly Taint[];
  readonly cloud?: CloudNode | undefined;
  /** Empty if a controller assigns the range later. */
  readonly podCidrs: readonly string[];
  /** Its hard thresholds are subtracted from the allocatable resources. */
  readonly eviction?: EvictionPolicy | undefined;
}

/** Labels that the kubelet owns and corrects. */
export function nodeLabels({ nodeName, facts, labels, model }: NodeSettings): Readonly<Record<string, string>> {
  if (model) return labels;
  const { architecture, operatingSystem } = facts.info;
  return {
    ...labels,
    'kubernetes.io/hostname': nodeName,
    'kubernetes.io/os': operatingSystem,
    'kubernetes.io/arch': architecture,
    'beta.kubernetes.io/os': operatingSystem,
    'beta.kubernetes.io/arch': architecture,
  };
}

/** The Node object for the registration. */
export function newNode(settings: NodeSettings, status: NodeStatus): Node {
  const { nodeName, podCidrs } = settings;
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name: nodeName,
      labels: nodeLabels(settings),
      annotations: { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true', ...settings.annotations },
    },
    spec: {
      ...cloudNodeSpec(settings.cloud, settings.taints),
      ...(podCidrs[0] ? { podCIDR: podCidrs[0], podCIDRs: podCidrs } : {}),
    },
    status,
  };
}

/** The number of devices by the resource of their plugin. */
export type DeviceCounts = ReadonlyMap<string, { readonly all: number; readonly healthy: number }>;

export interface NodeObservation {
  readonly nowMs: number;
  readonly runtimeVersion: { readonly name: string; readonly version: string } | undefined;
  readonly runtimeConditions: readonly RuntimeCondition[];
  readonly runtimeFeatures?: RuntimeFeatures | undefined;
  readonly images: readonly ImageInfo[];
  /** The pressure conditions that are True. */
  readonly pressure?: readonly PressureCondition[] | undefined;
  readonly isShuttingDown?: boolean | undefined;
  readonly devices?: DeviceCounts | undefined;
  readonly previous: NodeStatus | undefined;
}

const maxImages = 50;

export function nodeStatus(settings: NodeSettings, observation: NodeObservation): NodeStatus {
  const { facts } = settings;
  const version = observation.runtimeVersion;
  const own = quantities(facts);
  // Other clients may advertise further resources, all of which pods can request.
  const extended = Object.entries(observation.previous?.capacity ?? {}).filter(([name]) => !Object.hasOwn(own, name));
  return {
    capacity: { ...Object.fromEntries(extended), ...deviceAmounts(observation.devices, 'all'), ...own },
    allocatable: {
      ...Object.fromEntries(extended),
      ...deviceAmounts(observation.devices, 'healthy'),
      ...quantities(allocatable(settings)),
    },
    conditions: nodeConditions(observation),
    addresses: nodeAddresses(settings, observation.previous?.addresses),
    daemonEndpoints: { kubeletEndpoint: { Port: settings.kubeletPort } },
    nodeInfo: {
      ...facts.info,
      containerRuntimeVersion: version
        ? `${version.name}://${version.version.replace(/^v/, '')}`
        : (observation.previous?.nodeInfo?.containerRuntimeVersion ?? ''),
      kubeletVersion: settings.kubeletVersion,
      kubeProxyVersion: '',
    },
    declaredFeatures,
    ...featureStatus(observation.runtimeFeatures),
    images: [...observation.images]
      .sort((a, b) => b.sizeBytes - a.sizeBytes || (a.id < b.id ? -1 : 1))
      .slice(0, maxImages)
      .map(({ repoDigests, repoTags, sizeBytes }) => ({
        names: [...repoDigests, ...repoTags].sort().slice(0, 5),
        sizeBytes,
      })),
  };
}

export function deviceAmounts(counts: DeviceCounts | undefined, which: 'all' | 'healthy'): Record<string, string> {
  return Object.fromEntries([...(counts ?? [])].map(([name, count]) => [name, String(count[which])]));
}

function nodeAddresses(
  { nodeName, facts, cloud }: NodeSettings,
  present: readonly NodeAddress[] = [],
): readonly NodeAddress[] {
  // The controller of a cloud owns the addresses. It may run in a pod, which needs a node with a first address.
  if (cloud && present.length > 0) return present;
  return [
    ...facts.internalIps.map((address) => ({ type: 'InternalIP', address })),
    // The API refuses a node that has an address twice.
    ...[...new Set(facts.externalIps)].map((address) => ({ type: 'ExternalIP', address })),
    { type: 'Hostname', address: nodeName },
  ];
}

/** Optional features of the runtime. Older runtimes do not report them. */
function featureStatus(features: RuntimeFeatures | undefined): Pick<NodeStatus, 'features' | 'runtimeHandlers'> {
  if (!features) return {};
  const { handlers, supplementalGroupsPolicy } = features;
  const runtimeHandlers = handlers.map(({ name, userNamespaces, recursiveReadOnlyMounts }) => ({
    name,
    features: { recursiveReadOnlyMounts, userNamespaces },
  }));
  return { features: { supplementalGroupsPolicy }, ...(handlers.length > 0 ? { runtimeHandlers } : {}) };
}

type Amounts = Pick<NodeFacts, 'cpus' | 'memoryBytes' | 'ephemeralStorageBytes' | 'maxPods'>;

/** The resources for pods: those of the machine without the reserved and the free amounts. */
function allocatable({ facts, eviction }: NodeSettings): Amounts {
  const { cpus, memoryBytes, ephemeralStorageBytes, maxPods, reserved } = facts;
  return {
    cpus: cpus - (reserved?.cpuMillis ?? 0) / 1000,
    memoryBytes:
      memoryBytes - (reserved?.memoryBytes ?? 0) - reservedForEviction(eviction, 'memory.available', memoryBytes),
    ephemeralStorageBytes:
      ephemeralStorageBytes - reservedForEviction(eviction, 'nodefs.available', ephemeralStorageBytes),
    maxPods,
  };
}

function quantities(facts: Amounts): Readonly<Record<string, string>> {
  const cpu = Math.round(facts.cpus * 1000);
  return {
    cpu: cpu % 1000 === 0 ? String(cpu / 1000) : `${cpu}m`,
    memory: `${Math.floor(facts.memoryBytes / 1024)}Ki`,
    'ephemeral-storage': `${Math.floor(facts.ephemeralStorageBytes / 1024)}Ki`,
    'hugepages-1Gi': '0',
    'hugepages-2Mi': '0',
    pods: String(facts.maxPods),
  };
}

type Texts = Readonly<Record<'short' | 'enough', { readonly reason: string; readonly message: string }>>;

const pressureTexts: Readonly<Record<PressureCondition, Texts>> = {
  MemoryPressure: {
    short: { reason: 'KubeletHasInsufficientMemory', message: 'kubelet has insufficient memory available' },
    enough: { reason: 'KubeletHasSufficientMemory', message: 'kubelet has sufficient memory available' },
  },
  DiskPressure: {
    short: { reason: 'KubeletHasDiskPressure', message: 'kubelet has disk pressure' },
    enough: { reason: 'KubeletHasNoDiskPressure', message: 'kubelet has no disk pressure' },
  },
  PIDPressure: {
    short: { reason: 'KubeletHasInsufficientPID', message: 'kubelet has insufficient PID available' },
    enough: { reason: 'KubeletHasSufficientPID', message: 'kubelet has sufficient PID available' },
  },
};

/** The conditions of the kubelet, in upstream's order and with its texts. */
function nodeConditions({
  nowMs,
  runtimeConditions,
  runtimeVersion,
  pressure = [],
  isShuttingDown,
  previous,
}: NodeObservation): readonly NodeCondition[] {
  const at = timeText(nowMs);
  const condition = (type: string, status: string, reason: string, message: string): NodeCondition => {
    const before = previous?.conditions?.find((entry) => entry.type === type);
    const lastTransitionTime = before?.status === status ? before.lastTransitionTime : at;
    return { type, status, lastHeartbeatTime: at, lastTransitionTime: lastTransitionTime ?? at, reason, message };
  };
  const problems = [
    ...runtimeProblems(runtimeVersion !== undefined, runtimeConditions),
    ...(isShuttingDown ? ['node is shutting down'] : []),
  ];
  return [
    ...pressureConditions.map((type) => {
      const isShort = pressure.includes(type);
      const { reason, message } = pressureTexts[type][isShort ? 'short' : 'enough'];
      return condition(type, isShort ? 'True' : 'False', reason, message);
    }),
    problems.length === 0
      ? condition('Ready', 'True', 'KubeletReady', 'kubelet is posting ready status')
      : condition('Ready', 'False', 'KubeletNotReady', problems.join(', ')),
  ];
}

/** The status without heartbeat times and with quantities as the API returns them, for comparisons. */
export function comparableNodeStatus(status: NodeStatus): NodeStatus {
  const canonical = (amounts: NodeStatus['capacity'] = {}) =>
    Object.fromEntries(Object.entries(amounts).map(([name, text]) => [name, canonicalQuantity(text)]));
  return {
    ...status,
    capacity: canonical(status.capacity),
    allocatable: canonical(status.allocatable),
    conditions: (status.conditions ?? []).map(({ lastHeartbeatTime: _beat, ...rest }) => rest),
  };
}

/** The reasons why the container runtime cannot run pods, with upstream's texts. Empty if it can. */
export function runtimeProblems(isUp: boolean, conditions: readonly RuntimeCondition[]): readonly string[] {
  if (!isUp) return ['container runtime is down'];
  return required.flatMap(({ type, what }) => {
    const condition = conditions.find((entry) => entry.type === type);
    if (condition?.status) return [];
    if (!condition) return [`${what}: the runtime does not report ${type}`];
    return [`${what}: ${type}=false reason:${condition.reason} message:${condition.message}`];
  });
}
