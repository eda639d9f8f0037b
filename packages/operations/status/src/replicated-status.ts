import { compareText } from '@trireme/base';
import { claimOfVolume, type ReplicaHealth, replicaHealth } from '@trireme/rules/volumes';
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';

/** A volume of the class replicated, and its copies on nodes. */
export interface ReplicatedStatus extends ReplicaHealth {
  /** NAMESPACE/NAME of its claim. Unless it is bound, its own name. */
  readonly name: string;
  readonly volume: string;
  readonly createdAtMs: number;
}

/** Those with the fewest good copies come first. */
export function replicatedStatusesOf(
  volumes: readonly PersistentVolume[],
  nodes: readonly Node[],
): readonly ReplicatedStatus[] {
  const all = volumes.flatMap((volume) => {
    const { metadata, status } = volume;
    const health = replicaHealth(volume, nodes);
    if (!health || health.state === 'deleting') return [];
    const name = status?.phase === 'Bound' ? claimOfVolume(volume) : metadata.name;
    return { name, volume: metadata.name, createdAtMs: Date.parse(metadata.creationTimestamp ?? '') || 0, ...health };
  });
  return all.sort((a, b) => a.goodCopies - b.goodCopies || compareText(a.name, b.name));
}
