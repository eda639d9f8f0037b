import type { ClusterSecrets, ClusterSettings, MemberRecord, NextStart } from '@trireme/membership';
import type { OpenedSnapshot, PointInTime, RestoreRequest, RevisionRaise } from '@trireme/store';

/** The command that will start on the data: `server`, `up` or `store serve`. */
export type Destination =
  | { readonly type: 'server'; readonly directory: string }
  | {
      readonly type: 'cluster';
      readonly name: string;
      readonly members: readonly {
        readonly name: string;
        readonly ordinal: number;
        readonly directory: string;
        readonly peerUrl: string | undefined;
      }[];
      readonly network: ClusterSettings['network'];
      readonly hasEncryptionFile: boolean;
    }
  | {
      readonly type: 'store';
      readonly directory: string;
      readonly logDirectory?: string;
      /** Of the member that a snapshot becomes, or of the member to recover. */
      readonly record: StoreIdentity;
    };

/** A member of `store serve`. Ids are decimal text. */
export interface StoreIdentity {
  readonly id: string;
  readonly clusterId: string;
  readonly name: string;
  readonly peers: readonly { readonly id: string; readonly name: string; readonly peerUrls: readonly string[] }[];
}

interface AnyRequest {
  readonly destination: Destination;
  /** Replaces the rule for revisions: they rise by exactly this number. 0 keeps revision and history. */
  readonly bumpRevision?: number | undefined;
}

/** Replaces the data by that of a snapshot, alone or from a backup. */
export interface SnapshotRequest extends AnyRequest {
  readonly snapshot: OpenedSnapshot;
  readonly at?: PointInTime | undefined;
  readonly withoutUsers?: boolean | undefined;
  /** The keys of the cluster that saved the snapshot. Without `file`, they come from the backup. */
  readonly given?: { readonly secrets: ClusterSecrets; readonly file?: string } | undefined;
  /** The rest of a backup. Unlike a snapshot, it replaces data only with `force`. */
  readonly backup?: {
    readonly settings: ClusterSettings;
    readonly hasEncryptionFile: boolean;
    readonly force: boolean;
  };
}

/** Makes a member the only one of its cluster, with the data that it has. */
export interface RecoveryRequest extends AnyRequest {
  /** The member of a cluster of `up`. Default: the only one with data. */
  readonly ordinal?: number | undefined;
  /** Keeps a copy of the data, and refuses while another member of a server answers. etcd's tools do neither. */
  readonly isGuarded: boolean;
}

export interface DirectoryFacts {
  readonly directory: string;
  readonly isEmpty: boolean;
  /** It has files of a server. */
  readonly isUsed: boolean;
  /** It has a member of `store serve`. */
  readonly holdsStore: boolean;
  readonly record: MemberRecord | undefined;
  readonly secrets: ClusterSecrets | undefined;
}

/** Pure functions of the platform. */
export interface Names {
  /** The name under which stored Secrets refer to this key. */
  ofKey(key: string): string;
  /** A time as a part of a file's name. */
  ofTime(unixMs: number): string;
}

export interface DataPlace {
  readonly log: string;
  readonly state: string;
}

/** A change of files. Each is durable when it returns. */
export type FileStep =
  | { readonly type: 'remove'; readonly path: string }
  | { readonly type: 'rename'; readonly from: string; readonly to: string }
  /** Copies record, keys, log and state. */
  | { readonly type: 'copy'; readonly from: string; readonly to: string }
  /** Moves the same files into PREFIX-TIME in the directory. With `keepsKeys`, the keys stay. */
  | {
      readonly type: 'set-aside';
      readonly directory: string;
      readonly prefix: string;
      readonly nowMs: number;
      readonly keepsKeys: boolean;
    }
  /** Moves log and state. */
  | { readonly type: 'install'; readonly from: string; readonly to: string }
  | { readonly type: 'note'; readonly directory: string; readonly note: NextStart | undefined }
  | { readonly type: 'secrets'; readonly directory: string; readonly secrets: ClusterSecrets }
  | { readonly type: 'record'; readonly directory: string; readonly record: MemberRecord }
  | { readonly type: 'store-record'; readonly directory: string; readonly record: StoreIdentity };

export type Step =
  | FileStep
  /** Creates new data in an empty directory. */
  | { readonly type: 'build'; readonly directory: string; readonly request: RestoreRequest }
  /** Puts back the files and flags of a backup. */
  | { readonly type: 'settings' }
  | { readonly type: 'recover'; readonly survivor: Survivor; readonly raise: RevisionRaise };

export interface Survivor {
  readonly name: string;
  readonly directory: string;
  readonly data: DataPlace;
  readonly id: bigint;
  readonly clusterId?: bigint;
}

export interface Plan {
  readonly steps: readonly Step[];
  /** Where the former data is kept. */
  readonly kept: string | undefined;
  /** Says why revisions can repeat in spite of the rule. */
  readonly caution?: string | undefined;
}

export interface RecoveryFacts {
  readonly nowMs: number;
  readonly directories: readonly DirectoryFacts[];
  /** The highest one in the present data. */
  readonly revision: number | undefined;
  /** The other members that answer. */
  readonly running: readonly string[];
}

/** The facts in the keys of a snapshot. */
export interface SnapshotRecords {
  /** The API server whose objects the snapshot holds. 'other': it holds none under the usual prefix. */
  readonly writer: 'trireme' | 'kube-apiserver' | 'other';
  /** The name of the key that encrypts the snapshot's Secrets. */
  readonly keyName: string | undefined;
  /** Undefined for a store without a cluster, and for releases that did not store them. */
  readonly settings: ClusterSettings | undefined;
}

export interface SnapshotFacts extends SnapshotRecords, Pick<RecoveryFacts, 'nowMs' | 'directories' | 'revision'> {
  readonly newestRevision: number;
  readonly takenAtMs: number | undefined;
  readonly hostName: string;
  /** Random, for a new cluster and a new member. */
  readonly ids: readonly [cluster: bigint, member: bigint];
}
