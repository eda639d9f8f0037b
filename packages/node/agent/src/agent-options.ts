import type { PathChoice } from '@trireme/adapter-containerd';
import type { Egress } from '@trireme/membership';
import type { TokenSource } from '@trireme/membership/node';
import type { CloudNode } from '@trireme/rules/nodes';
import type { RouteMode } from '@trireme/service-proxy';
import type { EvictionOptions } from './eviction-policy.ts';
import type { RegistrationOptions } from './registration.ts';

export interface ReservedResources {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly pids: number;
}

export interface AgentOptions
  extends CloudOptions,
    EvictionOptions,
    ContainerOptions,
    NetworkOptions,
    RegistrationOptions,
    TokenSource {
  readonly dataDir: string;
  readonly logDir: string;
  readonly podManifestPath?: string;
  /** In milliseconds. */
  readonly shutdownGracePeriod?: number;
  /** In milliseconds. */
  readonly shutdownGracePeriodCriticalPods?: number;
  readonly systemReserved?: ReservedResources;
  readonly protectKernelDefaults?: boolean;
  /** In milliseconds; 0: never. */
  readonly streamingConnectionIdleTimeout: number;
  readonly nodeName?: string;
  /** One address, or one of each IP family with a comma between them. */
  readonly nodeIp?: string;
  readonly join: readonly string[];
  readonly runtime: 'containerd' | 'simulated';
  /** The path of its socket. Absent: the node runs its own containerd. */
  readonly containerRuntimeEndpoint?: string;
  /** False: `--no-config`. */
  readonly config?: string | false;
  readonly kubeletPort: number;
  readonly podCidr?: string;
  readonly pullProxy?: string;
  /** Absent: the cluster's setting. */
  readonly egress?: Egress;
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
  readonly joinTimeout: number;
}

/** The built-in parts of a node's network. Absent: on. */
export interface NetworkParts {
  readonly podNetwork?: 'on' | 'off';
  readonly serviceProxy?: 'on' | 'off';
  readonly networkPolicies?: 'on' | 'off';
}

export function networkPartFlags({ podNetwork, serviceProxy, networkPolicies }: NetworkParts): readonly string[] {
  const parts = { 'pod-network': podNetwork, 'service-proxy': serviceProxy, 'network-policies': networkPolicies };
  return Object.entries(parts).flatMap(([name, state]) => (state === 'off' ? [`--${name}=off`] : []));
}

/** The flags of a node that `up` has too. An absent flag has the agent's default. */
export interface ContainerOptions extends NetworkParts {
  readonly seccompDefault?: boolean;
  /** -1: no limit. */
  readonly podMaxPids?: number;
  /** In bytes; 0: off. */
  readonly usageMaxSize?: number;
  readonly logsMaxSize?: number;
  /** Absent: those that the node had. A new node takes the standard ones if they are free. */
  readonly nodePaths?: PathChoice;
  readonly containerdConfigDir?: string;
}

/** The same options as flags of another process. */
export function containerFlags(options: ContainerOptions): readonly string[] {
  const { seccompDefault, podMaxPids, usageMaxSize, logsMaxSize, nodePaths, containerdConfigDir } = options;
  return [
    ...(seccompDefault === undefined ? [] : [`--seccomp-default=${seccompDefault}`]),
    ...(podMaxPids === undefined ? [] : [`--pod-max-pids=${podMaxPids}`]),
    ...(usageMaxSize === undefined ? [] : [`--usage-max-size=${usageMaxSize}`]),
    ...(logsMaxSize === undefined ? [] : [`--logs-max-size=${logsMaxSize}`]),
    ...(nodePaths === undefined ? [] : [`--node-paths=${nodePaths}`]),
    ...(containerdConfigDir === undefined ? [] : [`--containerd-config-dir=${containerdConfigDir}`]),
    ...networkPartFlags(options),
  ];
}

export interface CloudOptions {
  readonly cloudProvider?: 'external';
  readonly providerId?: string;
}

export function cloudNodeOf({ cloudProvider, providerId }: CloudOptions): CloudNode | undefined {
  return cloudProvider && { providerId };
}

export interface NetworkOptions {
  /** One address, or one of each IP family with a comma between them. */
  readonly nodeExternalIp?: string;
  /** Absent: auto. */
  readonly nodeRoutes?: RouteMode;
  readonly networkMtu?: number;
  /** Absent: off. */
  readonly httpAccessLog?: 'on' | 'off';
  readonly httpThreads?: number;
}

/** POST of a tar archive to /images?name=IMAGE at a kubelet imports its images. */
export const imagesRoot = 'images';

/** `up` sets it to 'wanted' for a node that needs a mount namespace. Inside that, it is 'entered'. */
export const mountNamespaceVariable = 'TRIREME_MOUNT_NAMESPACE';
