import type { EncryptionOptions, HistoryOptions, TokenSigner } from '@trireme/apiserver';
import type { SimulatedNodeHooks } from '@trireme/kubelet/host';
import type {
  ConnectRemoteServer,
  ContainerRuntime,
  CreatePodKey,
  Disk,
  HttpTransport,
  Logger,
  NodeFiles,
  PeerTransport,
  PodWatchdog,
  Prober,
  Random,
  Time,
  VerifySignature,
} from '@trireme/ports';
import type { MemberDeps, StateLevel } from '@trireme/store';
import type { Lifetime } from './lifetime.ts';

/** The surroundings of a cluster, real or simulated. */
export interface ClusterWorld<R extends ContainerRuntime> {
  readonly time: Time;
  readonly logger: Logger;
  /** The random source of one part, such as 'member-1/2'. Parts do not share a source, so their draws do not affect each other. */
  random(part: string): Random;
  machine(id: bigint): Machine;
  readonly tokens: TokenSigner;
  /** The cluster's keys for Secrets in the store. Undefined: they are not encrypted. */
  readonly encryption: Pick<EncryptionOptions, 'ciphers' | 'ring'> | undefined;
  runtime(place: NodePlace): NodeRuntime<R>;
  /** Absent: pods get no certificates. */
  readonly createPodKey?: CreatePodKey | undefined;
  /** Connects to servers outside of the cluster. Absent: there are none. */
  readonly connectRemote?: ConnectRemoteServer;
  /** Verifies the tokens of issuers outside of the cluster. Absent: no such token is valid. */
  readonly verifySignature?: VerifySignature;
  /** Absent: components call the API without delays and losses. */
  readonly linkToApi?: LinkToApi;
  /** Makes time pass until the work has settled. On a real clock it returns the work. */
  drive<T>(work: Promise<T>): Promise<T>;
}

/** Puts a network between the API and one process, such as 'node-1' or 'member-2/scheduler'. */
export type LinkToApi = (name: string, life: Lifetime, api: HttpTransport) => HttpTransport;

/** The machine of a member: its disk, database and network outlive the member's processes. */
export interface Machine {
  /** Connects a new process. Once `isAlive` returns false, the process gets no more answers. */
  attach(isAlive: () => boolean): {
    readonly disk: Disk;
    readonly level: () => StateLevel;
    readonly transport: PeerTransport;
    readonly calm?: MemberDeps['calm'];
    /** Absent: the member keeps no history of objects. */
    readonly history?: Omit<HistoryOptions, 'connectMember'> | undefined;
  };
  /** Simulates a kill or a power failure: writes that were not synced may be lost. */
  crash(): void;
}

export interface NodePlace {
  readonly name: string;
  /** One address, or one of each family. */
  readonly hostIps: readonly string[];
  readonly podCidrs: readonly string[];
  /** The first of `hostIps`. */
  readonly hostIp: string;
  /** The first of `podCidrs`. */
  readonly podCidr: string;
  readonly capacity: NodeCapacity;
  readonly random: Random;
}

/** The parts of a node that its kubelet drives. They outlive kubelets. */
export interface NodeRuntime<R extends ContainerRuntime> {
  readonly runtime: R;
  readonly files: NodeFiles;
  readonly prober: Prober;
  /** Only for the nodes of a copy of a cluster. */
  readonly imitation?: SimulatedNodeHooks | undefined;
  /** Absent: the node does not fence, so its pods do not fail over. */
  readonly watchdog?: PodWatchdog | undefined;
}

export interface NodeCapacity {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly maxPods: number;
}
