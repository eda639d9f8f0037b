import { CodedError, dayMs, messageOf } from '@trireme/base';
import { byPosition, type Copy } from '../copy.ts';

export interface Latest<C> {
  readonly copy: C;
  /** What a person should know about the copies that were passed over. */
  readonly notes: readonly string[];
}

interface Candidate<C> {
  readonly copy: C;
  readonly revision: number;
}

const nameOf = ({ id, tags }: Copy): string => `${id.slice(0, 8)} of ${tags.member}`;

/**
 * The backup with the newest data among the copies of one cluster, which come oldest first. Copies of 0.3 do not state their revision,
 * and may be of a server without a majority: `revisionOf` opens those that matter. Throws 'no-snapshot'.
 */
export async function chooseLatest<C extends Copy>(
  copies: readonly C[],
  revisionOf: (copy: C) => Promise<number>,
): Promise<Latest<C>> {
  const backups = copies.filter(({ tags, isIncomplete }) => tags.member !== undefined && !isIncomplete);
  const placed = byPosition(backups);
  const top = placed.at(-1);
  const lastOfEach = [...new Map(backups.map((copy) => [copy.tags.member, copy])).values()];
  // A backup with a position had all writes up to its time. The day allows for wrong clocks.
  const coveredMs = top ? Number(top.copy.tags.taken) - dayMs : 0;
  const unplaced = lastOfEach.filter((copy) => copy.tags.revision === undefined && !(copy.takenAtMs < coveredMs));
  const [only, ...more] = unplaced;
  if (!top && only && more.length === 0) return { copy: only, notes: [] };
  const notes: string[] = [];
  const failures: unknown[] = [];
  const open = (copy: C): Promise<number | undefined> =>
    revisionOf(copy).catch((error: unknown) => {
      failures.push(error);
      notes.push(`The backup ${nameOf(copy)} may be newer, but does not open: ${messageOf(error)}`);
      return undefined;
    });
  const candidates: Candidate<C>[] = top ? [top] : [];
  for (const copy of unplaced) {
    const revision = await open(copy);
    if (revision !== undefined) candidates.push({ copy, revision });
  }
  const [highest, ...lower] = candidates.toSorted(
    (a, b) => b.revision - a.revision || b.copy.takenAtMs - a.copy.takenAtMs,
  );
  if (!highest) throw failures[0] ?? new CodedError('no-snapshot', 'the repository has no backup of the cluster');
  for (const { copy, revision } of lower.filter((each) => each.copy.takenAtMs > highest.copy.takenAtMs)) {
    if (highest === top || revision === highest.revision) continue;
    // `recover` of 0.3 went on below revisions that lost servers had saved. Unlike a server that is cut off, such a server still writes.
    const before = backups.findLast((each) => each.tags.member === copy.tags.member && each.takenAtMs < copy.takenAtMs);
    const isAfter = before && before.takenAtMs > highest.copy.takenAtMs;
    if (isAfter && ((await open(before)) ?? revision) < revision)
      return { copy, notes: [...notes, `The backup ${nameOf(highest.copy)} is from before a recovery.`] };
  }
  const last = backups.at(-1);
  if (last && last !== highest.copy && failures.length === 0)
    notes.push(`The backup ${nameOf(last)} was copied later, but has no newer data. To take that one, give its id.`);
  return { copy: highest.copy, notes };
}
