import { fromUtf8, hasCode, messageOf, utf8 } from '@trireme/base';
import type { Clock, Disk, Logger } from '@trireme/ports';

/**
 * When this member's state was replaced by the leader's. Kept on the disk: a supervisor that restarts the member would
 * otherwise repeat the repair for ever, each time with a whole state from the leader.
 */
export interface RepairHistory {
  /** Repairs within the last hour. */
  readonly recent: number;
  /** The time of the last repair, however old. */
  readonly lastMs: number | undefined;
  add(): void;
}

export interface RepairHistoryDeps {
  readonly disk: Pick<Disk, 'readFile' | 'writeFileAtomic'>;
  readonly clock: Pick<Clock, 'now'>;
  readonly logger: Logger;
}

export const repairWindowMs = 3_600_000;
const file = 'repairs';

export async function openRepairHistory({ disk, clock, logger }: RepairHistoryDeps): Promise<RepairHistory> {
  let atMs = await read(disk);
  let lastMs = atMs.at(-1);
  let tail: Promise<void> = Promise.resolve();
  /** Also drops times in the future, which remain after the clock was set back. */
  const dropOld = (): void => {
    const now = clock.now();
    atMs = atMs.filter((each) => each <= now && each > now - repairWindowMs);
  };
  return {
    get recent() {
      dropOld();
      return atMs.length;
    },
    get lastMs() {
      return lastMs;
    },
    add() {
      dropOld();
      lastMs = clock.now();
      atMs.push(lastMs);
      const text = utf8(atMs.join('\n'));
      tail = tail
        .then(() => disk.writeFileAtomic(file, text))
        .catch((error: unknown) =>
          logger.log('warn', 'could not record a repair of this member', { error: messageOf(error) }),
        );
    },
  };
}

/** An unreadable file counts as empty: the history only limits repeated repairs. */
async function read(disk: RepairHistoryDeps['disk']): Promise<number[]> {
  try {
    return fromUtf8(await disk.readFile(file))
      .split('\n')
      .map(Number)
      .filter((each) => each > 0);
  } catch (error) {
    if (hasCode(error, 'not-found')) return [];
    throw error;
  }
}
