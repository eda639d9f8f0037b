import { CodedError } from '@trireme/base';
import type { HttpRequest, HttpResponse } from './http.ts';
import type { CancelSignal } from './time.ts';

/**
 * A container runtime, after version 1 of the Container Runtime Interface (CRI). Implemented over gRPC for containerd, and by a
 * simulated runtime. Calls are idempotent if CRI requires it: stopping or removing a missing container succeeds. The runtime
 * chooses ids. Times are milliseconds since the epoch; 0 means "not yet".
 */
export interface ContainerRuntime {
  version(): Promise<{ readonly name: string; readonly version: string; readonly apiVersion: string }>;
  /** RuntimeReady, NetworkReady and further conditions that the runtime reports. */
  status(): Promise<readonly RuntimeCondition[]>;
  /** Optional features. A runtime without this method is assumed to have all of them. */
  features?(): Promise<RuntimeFeatures>;

  /** Creates and starts the sandbox with its network. Returns its id. */
  runPodSandbox(config: PodSandboxConfig, options?: RuntimeCallOptions): Promise<string>;
  stopPodSandbox(id: string): Promise<void>;
  /** Removes the sandbox with all its containers. */
  removePodSandbox(id: string): Promise<void>;
  podSandboxStatus(id: string): Promise<PodSandboxStatus>;
  listPodSandboxes(): Promise<readonly PodSandboxSummary[]>;

  createContainer(sandboxId: string, config: ContainerConfig, sandbox: PodSandboxConfig): Promise<string>;
  startContainer(id: string): Promise<void>;
  /** Sends the stop signal, and kills the container after `timeoutSeconds`. */
  stopContainer(id: string, timeoutSeconds: number): Promise<void>;
  removeContainer(id: string): Promise<void>;
  listContainers(): Promise<readonly ContainerSummary[]>;
  containerStatus(id: string): Promise<ContainerStatus>;
  updateContainerResources(id: string, resources: LinuxResources): Promise<void>;
  /** Reopens the log file after a rotation. */
  reopenContainerLog(id: string): Promise<void>;

  execSync(id: string, command: readonly string[], timeoutSeconds: number): Promise<ExecResult>;
  /**
   * Answers a client's upgrade request for exec, attach or port-forward. The client's protocol (SPDY/3.1 or WebSocket) is passed
   * through to the streaming server.
   */
  stream(request: StreamRequest, upgrade: HttpRequest): Promise<HttpResponse>;
  /**
   * Connects from the node to an address of a sandbox, and answers a client's request for a TCP tunnel with that connection.
   * Unlike port-forward, it does not reach the sandbox's localhost. Rejects if the connection fails.
   */
  tunnel?(target: TunnelTarget, upgrade: HttpRequest): Promise<HttpResponse>;

  containerStats(): Promise<readonly ContainerStats[]>;

  pullImage(image: string, auth?: ImageAuth, options?: RuntimeCallOptions): Promise<string>;
  /** Undefined if the image is not present. */
  imageStatus(image: string): Promise<ImageInfo | undefined>;
  listImages(): Promise<readonly ImageInfo[]>;
  removeImage(image: string): Promise<void>;
  imageFsInfo(): Promise<
    readonly { readonly mountpoint: string; readonly usedBytes: number; readonly inodesUsed: number }[]
  >;

  /** Changes of containers, if the runtime supports events. Ends when the connection is lost. */
  events?(signal: CancelSignal): AsyncIterable<{ readonly containerId: string; readonly sandboxId: string }>;
}

export interface RuntimeCallOptions {
  readonly signal?: CancelSignal;
}

export interface RuntimeCondition {
  readonly type: string;
  readonly status: boolean;
  readonly reason: string;
  readonly message: string;
}

export interface RuntimeFeatures {
  /** The configured runtime handlers. The name of the default one is empty. */
  readonly handlers: readonly RuntimeHandler[];
  /** The runtime supports `SandboxSecurityContext.supplementalGroupsPolicy`. */
  readonly supplementalGroupsPolicy: boolean;
  /** The runtime supports `RuntimeMount.image`. */
  readonly imageVolumes: boolean;
  /** The runtime supports `ContainerConfig.cdiDevices`. Default false. */
  readonly cdiDevices?: boolean | undefined;
}

export interface RuntimeHandler {
  readonly name: string;
  readonly userNamespaces: boolean;
  readonly recursiveReadOnlyMounts: boolean;
}

export type NamespaceMode = 'pod' | 'container' | 'node' | 'target';

export interface PodSandboxConfig {
  readonly name: string;
  readonly uid: string;
  readonly namespace: string;
  readonly attempt: number;
  readonly hostname: string;
  /** The directory for the logs of all containers of the pod. */
  readonly logDirectory: string;
  readonly dns:
    | { readonly servers: readonly string[]; readonly searches: readonly string[]; readonly options: readonly string[] }
    | undefined;
  readonly portMappings: readonly {
    readonly protocol: 'TCP' | 'UDP' | 'SCTP';
    readonly containerPort: number;
    readonly hostPort: number;
    readonly hostIp: string;
  }[];
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly cgroupParent: string;
  readonly sysctls: Readonly<Record<string, string>>;
  readonly securityContext: SandboxSecurityContext;
  readonly runtimeHandler: string;
  /** The sum of all containers' resources, and the overhead of the sandbox. Needed by runtimes that run pods in virtual machines. */
  readonly resources?: LinuxResources | undefined;
  readonly overhead?: LinuxResources | undefined;
}

export interface NamespaceOptions {
  readonly network: NamespaceMode;
  readonly pid: NamespaceMode;
  readonly ipc: NamespaceMode;
  readonly targetContainerId?: string | undefined;
  /** Maps the users and groups of the pod to those of the host. Absent: the pod uses those of the host. */
  readonly users?: UserMappings | undefined;
}

export interface UserMappings {
  readonly uids: readonly IdMapping[];
  readonly gids: readonly IdMapping[];
}

export interface IdMapping {
  readonly hostId: number;
  readonly containerId: number;
  readonly length: number;
}

export interface SandboxSecurityContext extends HostProtection {
  readonly namespaces: NamespaceOptions;
  readonly privileged: boolean;
  readonly runAsUser?: number | undefined;
  readonly runAsGroup?: number | undefined;
  readonly supplementalGroups: readonly number[];
  readonly seccomp: SeccompProfile;
}

/** Linux security modules and supplementary groups. Absent fields: the runtime's default. */
export interface HostProtection {
  readonly appArmor?: AppArmorProfile | undefined;
  readonly seLinux?: SeLinuxOptions | undefined;
  /** 'merge' adds the user's groups in the image to `supplementalGroups`. Default 'merge'. */
  readonly supplementalGroupsPolicy?: 'merge' | 'strict' | undefined;
}

export type AppArmorProfile =
  | { readonly type: 'runtime-default' | 'unconfined' }
  /** A profile that is loaded on the host. */
  | { readonly type: 'localhost'; readonly name: string };

export interface SeLinuxOptions {
  readonly user?: string | undefined;
  readonly role?: string | undefined;
  readonly type?: string | undefined;
  readonly level?: string | undefined;
}

export type SeccompProfile =
  | { readonly type: 'runtime-default' | 'unconfined' }
  | { readonly type: 'localhost'; readonly path: string };

export interface PodSandboxStatus {
  readonly id: string;
  readonly ready: boolean;
  readonly createdAtMs: number;
  /** The pod's addresses, with the primary one first. Empty on the host network. */
  readonly ips: readonly string[];
  readonly networkMode: NamespaceMode;
}

export interface PodSandboxSummary {
  readonly id: string;
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly attempt: number;
  readonly ready: boolean;
  readonly createdAtMs: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface ContainerConfig {
  readonly name: string;
  readonly attempt: number;
  /** The resolved image (`ImageInfo.id`). */
  readonly image: string;
  /** The image as in the pod's spec. */
  readonly userImage: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly workingDir: string;
  /** A value can hold any bytes: see `rawText`. */
  readonly envs: readonly { readonly key: string; readonly value: string }[];
  readonly mounts: readonly RuntimeMount[];
  readonly devices: readonly {
    readonly containerPath: string;
    readonly hostPath: string;
    readonly permissions: string;
  }[];
  /** Names of the Container Device Interface (CDI): 'vendor.com/class=name'. Default none. */
  readonly cdiDevices?: readonly string[] | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** Relative to the sandbox's log directory. */
  readonly logPath: string;
  readonly stdin: boolean;
  readonly stdinOnce: boolean;
  readonly tty: boolean;
  /** The stop signal, such as 'SIGUSR1'. Absent: that of the image, or SIGTERM. Older runtimes ignore it. */
  readonly stopSignal?: string | undefined;
  readonly resources: LinuxResources;
  readonly securityContext: ContainerSecurityContext;
  /** True for init containers that are not sidecars: the process ends by itself. Only simulated runtimes use it. */
  readonly runsToCompletion?: boolean | undefined;
}

export interface RuntimeMount {
  readonly containerPath: string;
  readonly hostPath: string;
  readonly readonly: boolean;
  /** The mounts below are read-only too. Needs `readonly` and private propagation. */
  readonly recursiveReadOnly?: boolean | undefined;
  readonly propagation: 'private' | 'host-to-container' | 'bidirectional';
  /** The runtime gives the files the SELinux label of the container. Default false. */
  readonly selinuxRelabel?: boolean | undefined;
  /** Mounts a directory of this image, read-only. `hostPath` is empty then. */
  readonly image?: { readonly name: string; readonly subPath: string } | undefined;
  /** Maps the owners of files for a container with mapped users. */
  readonly users?: UserMappings | undefined;
}

export interface LinuxResources {
  readonly cpuPeriod?: number | undefined;
  /** Microseconds of CPU per period; absent or 0: no limit. */
  readonly cpuQuota?: number | undefined;
  readonly cpuShares?: number | undefined;
  readonly memoryLimitBytes?: number | undefined;
  readonly oomScoreAdj?: number | undefined;
  /** Values for files of the container's control group on cgroup v2: {'memory.oom.group': '1'}. */
  readonly unified?: Readonly<Record<string, string>> | undefined;
}

export interface ContainerSecurityContext extends HostProtection {
  readonly namespaces: NamespaceOptions;
  readonly privileged: boolean;
  readonly addCapabilities: readonly string[];
  readonly dropCapabilities: readonly string[];
  readonly runAsUser?: number | undefined;
  readonly runAsUsername?: string | undefined;
  readonly runAsGroup?: number | undefined;
  readonly supplementalGroups: readonly number[];
  readonly readonlyRootfs: boolean;
  readonly noNewPrivileges: boolean;
  readonly maskedPaths: readonly string[];
  readonly readonlyPaths: readonly string[];
  readonly seccomp: SeccompProfile;
}

export type ContainerState = 'created' | 'running' | 'exited' | 'unknown';

export interface ContainerSummary {
  readonly id: string;
  readonly sandboxId: string;
  readonly name: string;
  readonly attempt: number;
  readonly state: ContainerState;
  readonly createdAtMs: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface ContainerStatus extends ContainerSummary {
  readonly startedAtMs: number;
  readonly finishedAtMs: number;
  readonly exitCode: number;
  /** The runtime's reason: 'Completed', 'Error', 'OOMKilled', ... */
  readonly reason: string;
  readonly message: string;
  readonly image: string;
  readonly imageRef: string;
  readonly logPath: string;
}

export interface ContainerStats {
  readonly containerId: string;
  readonly timestampMs: number;
  readonly cpuCoreNanoSeconds: number;
  readonly memoryWorkingSetBytes: number;
  /** With the page cache. */
  readonly memoryUsageBytes?: number | undefined;
  readonly memoryRssBytes?: number | undefined;
  /** Up to the memory limit. Absent without a limit. */
  readonly memoryAvailableBytes?: number | undefined;
  readonly pageFaults?: number | undefined;
  readonly majorPageFaults?: number | undefined;
  readonly swapUsageBytes?: number | undefined;
  readonly swapAvailableBytes?: number | undefined;
  /** The files that the container has written outside of its volumes. */
  readonly writableLayer?: { readonly usedBytes: number; readonly inodesUsed: number } | undefined;
}

export interface ExecResult {
  readonly stdout: Uint8Array;
  readonly stderr: Uint8Array;
  readonly exitCode: number;
}

export type StreamRequest =
  | {
      readonly kind: 'exec';
      readonly containerId: string;
      readonly command: readonly string[];
      readonly stdin: boolean;
      readonly stdout: boolean;
      readonly stderr: boolean;
      readonly tty: boolean;
    }
  | {
      readonly kind: 'attach';
      readonly containerId: string;
      readonly stdin: boolean;
      readonly stdout: boolean;
      readonly stderr: boolean;
      readonly tty: boolean;
    }
  | { readonly kind: 'port-forward'; readonly sandboxId: string; readonly ports: readonly number[] };

export interface TunnelTarget {
  readonly sandboxId: string;
  /** The caller ensures that the sandbox has this address. */
  readonly ip: string;
  readonly port: number;
}

export interface ImageAuth {
  readonly username: string;
  readonly password: string;
  /** A refresh token of OAuth 2, in place of `username` and `password`, which are empty then. */
  readonly identityToken?: string | undefined;
  /** A URL. Only its host gets the credentials. Default: the registry and all its mirrors. */
  readonly serverAddress?: string | undefined;
}

export interface ImageInfo {
  readonly id: string;
  readonly repoTags: readonly string[];
  readonly repoDigests: readonly string[];
  readonly sizeBytes: number;
  /** The user of the image: a number, or a name from its /etc/passwd. Both are absent for root. */
  readonly uid?: number | undefined;
  readonly username?: string | undefined;
  /** The runtime needs the image itself, or an administrator has pinned it, so garbage collection keeps it. */
  readonly pinned?: boolean | undefined;
}

export type RuntimeErrorCode =
  | 'not-found'
  | 'unavailable'
  | 'timeout'
  | 'image-not-found'
  | 'image-invalid-name'
  | 'registry-unavailable'
  | 'failed';

export class RuntimeError extends CodedError<RuntimeErrorCode> {
  override readonly name = 'RuntimeError';
}
