import type { ClaimCopy } from '@trireme/rules/volumes';

/** GET, for nodes: a `VolumeBackupAnswer` about the node that asks. */
export const volumeBackupPath = '/trireme/v1/volume-backups';

/** POST to a kubelet: a `VolumeCommand`. */
export const volumeCommandPath = '/volumeBackup';

/** On a claim, while an administrator restores it on a node that does not have its volume: the name of that node. */
export const restoreOnNodeAnnotation = 'trireme.dev/restore-on-node';

export interface VolumeBackupAnswer {
  /** Absent if the cluster has no repository. */
  readonly intervalMs?: number;
  /** The node's volumes of the class `standard`, also without a repository. Absent in the answers of 0.3. */
  readonly volumeNames?: readonly string[];
  /** Absent if there is nothing to do. */
  readonly work?: VolumeBackupWork;
}

export interface VolumeBackupWork {
  readonly repository: {
    readonly url: string;
    readonly password: string;
    readonly credentials: Readonly<Record<string, string>>;
    /** restic's id. Another repository at the URL is refused. */
    readonly id?: string | undefined;
    /** Why nothing may be written, with the remedy. */
    readonly readOnly?: string | undefined;
  };
  /** Names the cluster in the repository. */
  readonly host: string;
  readonly volumes: readonly BackedUpVolume[];
  /** The node adds that of the answer. */
  readonly intervalMs?: number | undefined;
}

export interface BackedUpVolume {
  readonly name: string;
  /** NAMESPACE/NAME. */
  readonly claim: string;
  /** Of the class `replicated`: it has no directory on the node, and other nodes copy it at other times. */
  readonly isReplicated?: boolean;
  /** The claim's `restoreFromAnnotation`. */
  readonly restoreFrom?: string;
  /** The claim's `backupAnnotations`, unchecked. */
  readonly pause?: string | undefined;
  readonly before?: string | undefined;
  readonly after?: string | undefined;
}

/** On a claim. `pause`: the longest pause of its pods, or 'never'. The others name a variable of a container that has a command. */
export const backupAnnotations = {
  pause: 'trireme.dev/backup-pause',
  before: 'trireme.dev/backup-before',
  after: 'trireme.dev/backup-after',
} as const;

/** 'not-paused': by the claim's wish. 'too-busy': the pause was too short. 'changed': another process writes too. */
export type MixedReason = 'not-paused' | 'no-room' | 'too-busy' | 'changed' | 'failed';

/** How a whole copy of a volume was made. */
export interface CopyOutcome {
  /** Why its files are from different moments. Absent if it shows one instant. */
  readonly mixed?: { readonly reason: MixedReason; readonly detail: string } | undefined;
  readonly pausedMs?: number | undefined;
  readonly hasReflinks?: boolean | undefined;
  /** An annotation of the claim is not valid, or its command has failed. */
  readonly mistake?: string | undefined;
}

/** Restores the snapshot, or without one saves the claim's data now. */
export interface VolumeCommand {
  readonly claim: string;
  readonly snapshotId?: string;
  /** No person has chosen the snapshot. If the node knows that it is incomplete, the node takes the last whole one. */
  readonly isLatest?: boolean;
}

export interface VolumeCommandAnswer {
  /** After a save. Nodes of 0.3 do not say. */
  readonly outcome?: CopyOutcome | undefined;
  /** Where the node keeps the data from before a restore. */
  readonly kept?: string | undefined;
  /** The snapshot that was restored. Nodes of 0.3 do not say. */
  readonly snapshot?: ClaimCopy;
}
