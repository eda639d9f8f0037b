/** The requests of `trireme volume move` to agents. Each is a POST to `transferPath/VERB?volume=NAME&replicated=BOOLEAN`. */
export const transferPath = '/volumeTransfer';

/**
 * - 'room': the `freeBytes` for a new directory. Fails if the node cannot receive the volume.
 * - 'measure': the `MeasuredVolume`.
 * - 'check': fails unless the directory is the volume.
 * - 'send', 'receive', with `&pass=`: upgrade to the two ends of one run of rsync. 'state' answers with its `TransferState`.
 * - 'commit': makes the received directory the volume. With `&generation=`, its backups continue that series.
 * - 'discard': deletes the received directory.
 */
export type TransferVerb = 'room' | 'measure' | 'check' | 'send' | 'receive' | 'state' | 'commit' | 'discard';

/** 'live': pods may write. 'last': no pod has the volume, and contents are compared. 'relink': also makes all hard links anew. */
export type TransferPass = 'live' | 'last' | 'relink';

export interface FileUsage {
  readonly inodes: number;
  /** On the disk, so without holes. */
  readonly usedBytes: number;
  readonly largestFileBytes: number;
}

export interface MeasuredVolume extends FileUsage {
  /** Of its backups; '' for the first. Absent if the node has never saved or restored the directory. */
  readonly generation?: string | undefined;
}

export type TransferState =
  | { readonly type: 'running' }
  /** `inodes`: unless the pass was live. */
  | { readonly type: 'done'; readonly inodes?: number | undefined }
  | { readonly type: 'failed'; readonly message: string };
