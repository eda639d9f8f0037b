import { fromUtf8, utf8 } from '@trireme/base';
import { type Clock, type NodeFiles, type Random, randomUuid } from '@trireme/ports';
import { replaceFile } from './volume-disk.ts';

/**
 * Notices that the directory of all volumes is an older copy of itself, as after a snapshot of the whole machine was put back.
 * The identities of the volumes still fit then. So the directory has a counter, and the node's Lease has its highest value.
 */
export interface DiskAge {
  /** Takes the value that the Lease has, and returns the one that it should have. */
  share(ofLease: string | undefined): string | undefined;
  /** Calls `onOlder` with the time of the directory's state, if that is behind the Lease. `isUsed`: pods may have written. */
  check(isUsed: boolean, onOlder: (stateAtMs: number) => Promise<void>): Promise<void>;
}

interface Age {
  readonly disk: string;
  readonly count: number;
  readonly atMs: number;
}

const textOf = ({ disk, count, atMs }: Age): string => `${disk} ${count} ${atMs}`;

function parseAge(text = ''): Age | undefined {
  const [, disk, count, atMs] = /^(\S+) (\d{1,15}) (\d{1,15})\s*$/.exec(text) ?? [];
  return disk === undefined ? undefined : { disk, count: Number(count), atMs: Number(atMs) };
}

export function createDiskAge(
  { files, time, random }: { readonly files: NodeFiles; readonly time: Clock; readonly random: Random },
  directory: string,
): DiskAge {
  const file = 'disk.age';
  let lease: { readonly age: Age | undefined } | undefined;
  let own: Age | undefined;
  return {
    share(ofLease) {
      const age = parseAge(ofLease);
      lease = { age };
      return own && !(age?.disk === own.disk && age.count > own.count) ? textOf(own) : ofLease;
    },
    async check(isUsed, onOlder) {
      // Counting on before the comparison would hide the difference.
      if (!lease) return;
      const { age: seen } = lease;
      const bytes = await files.readFile(`${directory}/${file}`, 200);
      const found = parseAge(bytes && fromUtf8(bytes));
      const highest = Math.max(...[found, seen, own].map((age) => (age?.disk === found?.disk && age?.count) || 0));
      const isOlder = found !== undefined && found.count < highest;
      if (isOlder) await onOlder(found.atMs);
      if (!isOlder && !isUsed) return;
      const next = { disk: found?.disk ?? randomUuid(random), count: highest + 1, atMs: Math.floor(time.now()) };
      await replaceFile(files, directory, file, utf8(`${textOf(next)}\n`));
      own = next;
    },
  };
}
