import type { Disk } from '@trireme/ports';
import type { Entry } from '../raft/index.ts';
import { decodeBatch } from './codec.ts';
import { segmentNames } from './read-log.ts';
import { decodeRecord } from './record.ts';

/**
 * The entries that a log records as committed, in order, up to its first unreadable record. There is a gap where a
 * snapshot replaced entries. Changes nothing, so the member may run.
 */
export async function readCommittedEntries(disk: Disk, directory = 'log'): Promise<readonly Entry[]> {
  const committed: Entry[] = [];
  let pending: Entry[] = [];
  for (const name of await segmentNames(disk, directory)) {
    const sequence = Number.parseInt(name, 16);
    const bytes = await disk.readFile(`${directory}/${name}`);
    let record = decodeRecord(sequence, bytes, 0);
    for (; record.type === 'record'; record = decodeRecord(sequence, bytes, record.next)) {
      const { mark, entries, hardState } = decodeBatch(record.payload);
      if (mark) pending = [];
      for (const entry of entries) {
        while ((pending.at(-1)?.index ?? 0) >= entry.index) pending.pop();
        pending.push(entry);
      }
      const commit = hardState?.commit ?? 0;
      for (const entry of pending) if (entry.index <= commit) committed.push(entry);
      pending = pending.filter(({ index }) => index > commit);
    }
    if (record.type === 'broken') break;
  }
  return committed;
}
