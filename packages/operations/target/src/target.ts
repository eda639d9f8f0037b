import type { KubeconfigContext } from '@trireme/adapter-credentials';
import type { ClusterSettings, Egress } from '@trireme/membership';

/** The default of `--name`. */
export const defaultClusterName = 'trireme';

/** The cluster that a command is about, and the parts of it that are on this machine. */
export interface Target {
  /** Of the cluster, or of the context by which it is known. */
  readonly name: string;
  /** The certificates of its CAs. They identify it: names and addresses repeat. */
  readonly cas: readonly string[];
  /** Of the API; the first one is shown. Empty if the kubeconfig cannot be read. */
  readonly urls: readonly string[];
  /** Members to try, with a notice, if `urls` do not answer. */
  readonly spareUrls?: readonly string[];
  readonly kubeconfig: string;
  /** The context whose user acts. Absent: the administrator of this machine's member. */
  readonly login?: KubeconfigContext | undefined;
  /** Holds its data on this machine. Absent if only a kubeconfig names the cluster. */
  readonly directory?: string;
  readonly members: readonly LocalMember[];
  readonly nodes: readonly LocalNode[];
  /** The members of all machines, as far as this machine knows them without asking. */
  readonly knownMembers: readonly { readonly id: string; readonly name: string; readonly url: string }[];
  readonly egress?: Egress;
  /** Present if one process keeps all members and nodes, which are then all on this machine. */
  readonly keeper?: Keeper;
}

interface LocalPart {
  readonly name: string;
  readonly directory: string;
  /** Its name for the keeper: 'server-1'. */
  readonly process?: string;
}

interface LocalMember extends LocalPart {
  /** Absent with a keeper, which knows its members by name. */
  readonly id?: string;
  /** The value of `--member`. */
  readonly ordinal: number;
  readonly url: string;
  /** Undefined for a server on an etcd. */
  readonly peerUrl: string | undefined;
  readonly etcdUrl?: string | undefined;
}

interface LocalNode extends LocalPart {
  readonly isRemoved?: boolean | undefined;
}

/** The port for what only a cluster of `up` has and can do. */
export interface Keeper {
  readonly runtime: 'containerd' | 'simulated';
  /** Present if the nodes are containers. This machine then has neither their files nor a route to them. */
  readonly driver?: 'docker' | 'podman' | undefined;
  /** By the name of such a node, the port of the loopback that leads to its kubelet. */
  kubeletPorts(): ReadonlyMap<string, number>;
  localhostPorts(): readonly LocalhostPort[];
  /** The cluster was made for these ranges and this encryption, so a restore cannot change them. */
  readonly network: ClusterSettings['network'];
  readonly hasEncryptionFile: boolean;
  /** The administrator's certificate. Unlike the kubeconfig, the user does not change these files. */
  readonly adminFiles: { readonly ca: string; readonly cert: string; readonly key: string };
  /** Absent: each member has its own. */
  readonly backupDirectory: string | undefined;
  readonly processTable: string;
  readonly log: string;
  processes(): readonly ProcessStatus[];
  /** Throws if the cluster runs. Nothing can start it until `work` has ended. `command` is shown to commands that wait. */
  whileStopped<T>(command: string, work: () => Promise<T>): Promise<T>;
  pinned(process: string): PinnedProgram | undefined;
  /** Takes effect at the next start of the process. */
  pin(process: string, program: PinnedProgram): void;
  /** Replaces the keeper by one of this program. Servers and agents keep running. */
  replace(): Promise<void>;
}

/** A port of a Service that the keeper opens on this machine, for nodes in containers. */
export interface LocalhostPort {
  /** 'default/web' */
  readonly service: string;
  readonly servicePort: number;
  /** Absent if it is not open. */
  readonly localPort?: number | undefined;
  /** Why it is not open, or has another number. */
  readonly problem?: string | undefined;
}

/** The program that the keeper starts for one process in place of its own. `upgrade` sets it, and it holds until `down`. */
export interface PinnedProgram {
  /** The words before `server` or `agent`. */
  readonly command: readonly string[];
  /** Absent: the keeper's flags. An older program may not know those. */
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** The clusters of `up` on this machine. */
export interface KeptClusters {
  names(): readonly string[];
  /** Throws if there is none with this name. */
  read(name: string): Target & { readonly keeper: Keeper };
}

export interface ProcessStatus {
  readonly name: string;
  readonly state: 'running' | 'waiting' | 'stopped' | 'dead';
  readonly pid?: number;
  readonly memoryBytes?: number;
  readonly startedAtMs?: number;
  readonly restarts: number;
  readonly lastEnd?: string;
}
