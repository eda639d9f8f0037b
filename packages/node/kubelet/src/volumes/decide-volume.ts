import { unusedVolumeId } from '@trireme/rules/volumes';

/** The identity of a volume on its disk. It stands beside the directory, because databases refuse a directory with foreign files. */
export interface VolumeMarker {
  readonly id: string;
  /** The identities that this directory has replaced. A restore of the store can bring such a record back. */
  readonly formerIds: readonly string[];
  /** The `stamp` of the directory, and of its parent. Only if both have changed were all volumes copied to another disk. */
  readonly stamp: string;
  readonly parentStamp: string;
  /** As last seen while a pod had the volume. */
  readonly hasFiles: boolean;
  /** The time of the copy that the node fetched by itself, until a person accepts the loss of the later writes. */
  readonly copyTakenAtMs?: number | undefined;
  /** The node has not fetched that copy: somebody has put back its disk. */
  readonly isOfWholeDisk?: true | undefined;
}

/** Among `formerIds`, until the identity is recorded: a person restored the directory, so it replaces any record. */
export const anyFormerId = '*';

export interface VolumeFacts {
  /** The identity on the PersistentVolume. */
  readonly recordedId: string | undefined;
  readonly marker: VolumeMarker | undefined;
  readonly directory: { readonly stamp: string; readonly parentStamp: string; readonly isEmpty: boolean } | undefined;
  /** A pod has the volume mounted, and may have deleted its own files. */
  readonly isMounted: boolean;
  /** The marker's directory is among those that a restore has set aside. A release without markers has done that restore. */
  readonly wasSetAside: boolean;
  /** The PersistentVolume names another path than the node has now, and that path has files. */
  readonly hasFilesAtFormerPath: boolean;
  /**
   * The history of the claim. `used`: a pod had the volume, whatever the record says. `fresh`: claim and volume are minutes old,
   * and wait for their first pod.
   */
  readonly history: 'used' | 'fresh' | 'unknown';
  /** `none`: there is no repository, or it has no copy. `coming`: it has a copy, which is not on the disk yet. */
  readonly copy: 'not-asked' | 'none' | 'unreachable' | 'coming';
}

export type VolumeProblem = 'Missing' | 'Emptied' | 'Replaced' | 'Elsewhere';

export type VolumeDecision =
  /** The directory is the volume. Without a marker, it gets an identity now. */
  | { readonly type: 'use' }
  /** No pod has ever had the volume. */
  | { readonly type: 'create' }
  /** Ask the repository for a copy, and decide again. */
  | { readonly type: 'fetch' }
  | { readonly type: 'wait'; readonly problem: VolumeProblem };

/** Decides whether a pod may start on a volume of the built-in provisioner. A volume that once had data is never created again. */
export function decideVolume(facts: VolumeFacts): VolumeDecision {
  const { recordedId, marker, directory } = facts;
  if (!directory) return withoutData(facts);
  const isRecorded = recordedId !== undefined && recordedId !== unusedVolumeId;
  if (!marker) {
    // An earlier release has used the former path, also if this directory exists.
    if (facts.hasFilesAtFormerPath) return wait('Elsewhere');
    if (directory.isEmpty && (isRecorded || isUnused(facts))) return withoutData(facts);
    return isRecorded ? wait('Replaced') : use;
  }
  if (directory.stamp !== marker.stamp) {
    const wasCopied = directory.parentStamp !== marker.parentStamp || facts.wasSetAside;
    if (directory.isEmpty && (marker.hasFiles || !wasCopied)) return withoutData(facts);
    if (!wasCopied) return wait('Replaced');
  }
  if (isRecorded && ![marker.id, ...marker.formerIds].some((id) => id === recordedId || id === anyFormerId))
    return wait('Replaced');
  return directory.isEmpty && marker.hasFiles && !facts.isMounted ? wait('Emptied') : use;
}

/** True if nothing shows that a pod has had the volume. Without a record that says so, only a fresh volume counts. */
export function isUnused({ recordedId, marker, history }: VolumeFacts): boolean {
  if (marker || history === 'used') return false;
  return recordedId === unusedVolumeId || (recordedId === undefined && history === 'fresh');
}

function withoutData(facts: VolumeFacts): VolumeDecision {
  const { copy } = facts;
  if (facts.hasFilesAtFormerPath) return wait('Elsewhere');
  // Also for an unused volume: a restore of the store can have taken back the record of its use.
  if (copy === 'not-asked') return { type: 'fetch' };
  // A new claim works while the repository is away.
  const hasNoCopy = copy === 'none' || (copy === 'unreachable' && facts.history === 'fresh');
  return hasNoCopy && isUnused(facts) ? { type: 'create' } : wait('Missing');
}

const use: VolumeDecision = { type: 'use' };
const wait = (problem: VolumeProblem): VolumeDecision => ({ type: 'wait', problem });
