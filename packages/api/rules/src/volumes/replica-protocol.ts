import type { ReplicaState, Replicas } from './replicas.ts';

/** For nodes. GET: `ReplicaVersions`. POST with a `ReplicaRequest`: a `ReplicaAnswer`. */
export const replicasPath = '/trireme/v1/replicas';

/** For each volume with a copy on the node that asks: the `version` of its assignment. */
export type ReplicaVersions = Readonly<Record<string, string>>;

export interface ReplicaRequest {
  readonly volume: string;
  /** From the node's last assignment. */
  readonly known?: Pick<ReplicaAssignment, 'record' | 'secret'> | undefined;
  readonly report: ReplicaReport;
}

export interface ReplicaReport extends ReplicaState {
  /** The copy that the node has. Absent if it has none. */
  readonly id?: number | undefined;
  /** Asks to mark the other copy as outdated, in order to write alone. */
  readonly needsMark: boolean;
  /** The copy accepts no connection, and DRBD has noted on its disk that the other copy is outdated. */
  readonly standsAlone: boolean;
  readonly isFormatted: boolean;
  /** How long the other copy has received no writes from this one, as far as the node has seen. In steps of ten seconds. */
  readonly withoutPeerMs: number;
}

export interface ReplicaAnswer {
  /** Absent if the cluster knows no copy of this volume on the node. */
  readonly assignment?: ReplicaAssignment | undefined;
  /** The store has the mark, and no earlier report can remove it. Valid until the node's next report. */
  readonly mayWriteAlone?: boolean;
}

export interface ReplicaAssignment {
  readonly version: string;
  readonly record: Replicas;
  /** Known only to nodes that have had a copy of this volume. */
  readonly secret: string;
  readonly sizeBytes: number;
  readonly isBlock: boolean;
  readonly rebuildBytesPerSecond: number;
  /** The node of the other copy. Absent if it is gone, or has no address that this node may use. */
  readonly peer?: { readonly address: string; readonly isEncrypted: boolean; readonly isReady: boolean } | undefined;
}
