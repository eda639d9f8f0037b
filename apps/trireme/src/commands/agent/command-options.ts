import type { TokenSource } from '../../join/read-token.ts';
import type { Egress } from '../../network/egress.ts';
import type { ContainerOptions } from '../options/container-options.ts';
import type { CloudOptions } from './cloud-options.ts';
import type { EvictionOptions } from './eviction-options.ts';
import type { NetworkOptions } from './network-options.ts';

export interface ReservedResources {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly pids: number;
}

export interface AgentOptions extends CloudOptions, EvictionOptions, ContainerOptions, NetworkOptions, TokenSource {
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
  readonly kubeletPort: number;
  readonly podCidr?: string;
  readonly pullProxy?: string;
  /** Absent: the cluster's setting. */
  readonly egress?: Egress;
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
  readonly joinTimeout: number;
}
