import { backupNodeOf, isReplicated, type VolumeReport, volumeReportOf } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import type { Scrape } from './scrape.ts';

/** A bound claim of a built-in class, and its copies in the repository. */
export interface ClaimStatus {
  /** NAMESPACE/NAME. */
  readonly name: string;
  readonly volume: string;
  /** The node that backs it up. */
  readonly node: string;
  /** Only for the class `replicated`: the mode of its volume. */
  readonly replicated?: 'Filesystem' | 'Block' | undefined;
  readonly createdAtMs: number;
  /** Its node has not found the volume's data, or has fetched an older copy. */
  readonly loss?: VolumeReport | undefined;
  /** 'unknown': its node did not answer. 'unlisted': the node answered, and does not copy it. */
  readonly report: 'listed' | 'unlisted' | 'unknown';
  /** When the last whole copy began, by the node's clock; 0 if there is none. Absent unless the node lists the claim. */
  readonly lastCopyMs?: number | undefined;
  /** Files were written during that copy, so it is not of one instant. */
  readonly wasInUse?: boolean | undefined;
  /** Why the node could not prevent that. */
  readonly inUseReason?: string | undefined;
  /** Between its copies. Nodes of 0.3 do not say. */
  readonly intervalMs?: number | undefined;
  /** Why the last attempt failed: 'failing', 'incomplete', 'too-slow' or 'not-restored'. 'mount': it has left out a mount. 'annotation': it could not follow one. */
  readonly problem?: string | undefined;
}

/** By the name of the claim. Nodes of 0.3 do not name the volume. */
export type NodeCopies = ReadonlyMap<
  string,
  Pick<ClaimStatus, 'lastCopyMs' | 'wasInUse' | 'inUseReason' | 'intervalMs' | 'problem'> & {
    readonly volume?: string | undefined;
  }
>;

export function nodeCopiesOf({ all, value }: Scrape): NodeCopies {
  const intervalMs = value('trireme_volume_backup_interval_seconds', 1000);
  const problems = new Map(all('trireme_volume_backup_problem').map(({ labels }) => [labels.claim, labels.reason]));
  const inUse = new Map(all('trireme_volume_backup_in_use').map(({ labels }) => [labels.claim, labels.reason]));
  return new Map(
    all('trireme_volume_backup_last_success_timestamp_seconds').map(({ labels: { claim = '', volume }, value }) => [
      claim,
      {
        volume,
        intervalMs,
        lastCopyMs: Math.round(value * 1000),
        wasInUse: inUse.has(claim),
        inUseReason: inUse.get(claim),
        problem: problems.get(claim),
      },
    ]),
  );
}

/** `copiesOn`: undefined for a node that did not answer. */
export function claimStatusesOf(
  volumes: readonly PersistentVolume[],
  copiesOn: (node: string) => NodeCopies | undefined,
): readonly ClaimStatus[] {
  const claims = volumes.flatMap((volume): readonly ClaimStatus[] => {
    const { metadata, spec, status } = volume;
    const node = backupNodeOf(volume);
    if (node === undefined || !spec.claimRef || status?.phase !== 'Bound') return [];
    const name = `${spec.claimRef.namespace}/${spec.claimRef.name}`;
    const createdAtMs = Date.parse(metadata.creationTimestamp ?? '') || 0;
    const copies = copiesOn(node);
    const found = copies?.get(name);
    // Until a node asks again, it reports the former volume of a claim that was created again.
    const own = (found?.volume ?? metadata.name) === metadata.name ? found : undefined;
    const report = own ? 'listed' : copies ? 'unlisted' : 'unknown';
    const mode = spec.volumeMode === 'Block' ? 'Block' : 'Filesystem';
    const replicated = isReplicated(volume) ? mode : undefined;
    return [
      { name, node, replicated, createdAtMs, loss: volumeReportOf(volume), report, ...own, volume: metadata.name },
    ];
  });
  return claims.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}
