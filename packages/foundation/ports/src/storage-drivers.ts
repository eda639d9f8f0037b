import { CodedError } from '@trireme/base';

/**
 * The storage drivers of a node: programs that serve the Container Storage Interface v1 on unix sockets. Requests and answers
 * have the fields of the specification (https://github.com/container-storage-interface/spec). Failures are a
 * `StorageDriverError` with the driver's message.
 */
export interface StorageDrivers {
  /** Asks the socket in the kubelet's directory `plugins_registry` for the driver behind it. */
  pluginInfo(registrationSocket: string): Promise<PluginInfo>;
  /** Tells the program behind the socket the result. Without `error`, its driver is registered. */
  notifyRegistration(registrationSocket: string, error?: string): Promise<void>;
  /** The node service of the driver at this socket. The connection is kept until `close`. */
  connect(socket: string): StorageDriver;
}

export interface PluginInfo {
  /** 'CSIPlugin', 'DevicePlugin' or 'DRAPlugin'. */
  readonly type: string;
  readonly name: string;
  /** The driver's own socket; empty if it is the registration socket. */
  readonly endpoint: string;
  readonly supportedVersions: readonly string[];
}

/** The calls can be repeated: a driver answers at once if the volume is already in the wanted state. */
export interface StorageDriver {
  nodeInfo(): Promise<StorageNodeInfo>;
  capabilities(): Promise<ReadonlySet<StorageCapability>>;
  stage(request: StageRequest): Promise<void>;
  unstage(request: { readonly volumeId: string; readonly stagingTargetPath: string }): Promise<void>;
  publish(request: PublishRequest): Promise<void>;
  unpublish(request: { readonly volumeId: string; readonly targetPath: string }): Promise<void>;
  expand(request: ExpandRequest): Promise<void>;
  stats(request: { readonly volumeId: string; readonly volumePath: string }): Promise<readonly StorageUsage[]>;
  close(): void;
}

/** A driver inside the node's own process. It needs no registration. */
export interface BuiltInStorage extends Omit<StorageDriver, 'nodeInfo' | 'capabilities' | 'close'> {
  readonly name: string;
  readonly capabilities: ReadonlySet<StorageCapability>;
  /** The target paths of the volumes that no other node can mount before `fencingTimes.extendedKillMs` from now. */
  exclusiveMounts(): readonly string[];
}

export type StorageCapability =
  | 'STAGE_UNSTAGE_VOLUME'
  | 'GET_VOLUME_STATS'
  | 'EXPAND_VOLUME'
  | 'VOLUME_CONDITION'
  | 'SINGLE_NODE_MULTI_WRITER'
  | 'VOLUME_MOUNT_GROUP';

export interface StorageNodeInfo {
  readonly nodeId: string;
  /** 0: no limit. */
  readonly maxVolumesPerNode: number;
  /** Labels of the node that say where its volumes can be. */
  readonly topology: Strings;
}

type Strings = Readonly<Record<string, string>>;

export interface VolumeCapability {
  readonly accessMode: StorageAccessMode;
  /** Absent for a block device. */
  readonly mount?: {
    readonly fsType: string;
    readonly mountFlags: readonly string[];
    /** The group that must be able to write, for drivers with the capability VOLUME_MOUNT_GROUP. */
    readonly volumeMountGroup?: string;
  };
}

export type StorageAccessMode =
  | 'SINGLE_NODE_WRITER'
  | 'SINGLE_NODE_SINGLE_WRITER'
  | 'SINGLE_NODE_MULTI_WRITER'
  | 'MULTI_NODE_READER_ONLY'
  | 'MULTI_NODE_MULTI_WRITER';

export interface StageRequest {
  readonly volumeId: string;
  /** From the attachment of the volume to the node. */
  readonly publishContext: Strings;
  readonly stagingTargetPath: string;
  readonly volumeCapability: VolumeCapability;
  readonly secrets: Strings;
  readonly volumeContext: Strings;
}

export interface PublishRequest extends Omit<StageRequest, 'stagingTargetPath'> {
  /** Empty for drivers that do not stage volumes. */
  readonly stagingTargetPath: string;
  readonly targetPath: string;
  readonly readonly: boolean;
}

export interface ExpandRequest {
  readonly volumeId: string;
  readonly volumePath: string;
  readonly stagingTargetPath: string;
  readonly requiredBytes: number;
  readonly volumeCapability: VolumeCapability;
  readonly secrets: Strings;
}

export interface StorageUsage {
  readonly unit: 'BYTES' | 'INODES';
  readonly available: number;
  readonly total: number;
  readonly used: number;
}

/**
 * `infeasible`: a repetition cannot succeed. `not-found`: nor can it, because the volume does not exist. `in-use`: only possible
 * while no pod uses the volume. `unavailable`: no program answers at the socket.
 */
export type StorageDriverErrorCode = 'infeasible' | 'not-found' | 'in-use' | 'unavailable' | 'failed';

export class StorageDriverError extends CodedError<StorageDriverErrorCode> {
  override readonly name = 'StorageDriverError';
}
