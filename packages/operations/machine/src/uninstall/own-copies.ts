import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@trireme/base';
import { type CopyNote, readCopyNotes } from '@trireme/replication/linux';
import { isOutdated } from '@trireme/rules/volumes';

/** A copy of a replicated volume on this machine. */
export interface OwnCopy {
  /** Sentences for the user. */
  readonly text: string;
  /** As arguments of lvremove. They are outside of the data directory, so they stay. */
  readonly logicalVolumes: readonly string[];
}

/** By the node's last records, since the cluster may not answer. */
export function findCopies({ root, node }: { readonly root: string; readonly node: string }): readonly OwnCopy[] {
  const directory = join(root, 'replicas');
  try {
    return existsSync(directory)
      ? [...readCopyNotes(directory)].flatMap(([volume, note]) => describe(node, volume, note))
      : [];
  } catch (error) {
    const text = `Warning: this machine may have the last copies of replicated volumes, and 'lvs @trireme' lists logical volumes that stay: ${messageOf(error)}.`;
    return [{ text, logicalVolumes: [] }];
  }
}

function describe(node: string, volume: string, { assignment: { record, peer }, disk }: CopyNote): readonly OwnCopy[] {
  if (!disk) return [];
  const other = record.copies.find(
    (copy) => copy.node !== node && !isOutdated(copy) && ['Paired', 'Unpaired'].includes(copy.state?.condition ?? ''),
  );
  const text =
    other && peer?.isReady && !record.confirmedBy
      ? `The replicated volume ${volume} loses its copy on this machine. ${other.node} last had a good copy, from which the cluster builds another.`
      : `Warning: this machine may have the only good copy of the replicated volume ${volume}.`;
  return [{ text, logicalVolumes: disk.group ? [`${disk.group}/${volume}`, `${disk.group}/${volume}-metadata`] : [] }];
}
