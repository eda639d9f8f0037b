import { dayMs } from '@trireme/base';

/** Snapshots with equal labels are one series. */
export interface Labels {
  readonly host: string;
  /** Without commas. restic shows them as NAME=VALUE. The names of `ownTags` are taken. */
  readonly tags: Readonly<Record<string, string>>;
}

export interface Snapshot extends Labels {
  readonly id: string;
  readonly takenAtMs: number;
  /** The sum of its files' sizes. Absent for snapshots of 0.3, and for incomplete ones. */
  readonly sizeBytes?: number;
  /** Files may be missing in it. */
  readonly isIncomplete?: true;
  /** Its files are known to be from different moments. */
  readonly isMixed?: true;
}

/** As `restic snapshots --json` prints it. */
export interface ListedSnapshot {
  readonly id: string;
  readonly time: string;
  readonly hostname: string;
  readonly tags?: readonly string[];
}

/**
 * restic saves a snapshot also if it could not read all files, and does not mark it. `restic tag` needs the exclusive lock, which a long
 * copy of another node would refuse. So the snapshot of a directory names a random receipt, and is whole only if a second, tiny snapshot
 * with that name follows.
 */
export const ownTags = { needs: 'needs-receipt', receipt: 'receipt', bytes: 'bytes', mixed: 'mixed' } as const;

export function flagsOf({ host, tags }: Labels): readonly string[] {
  return ['--host', host, ...Object.entries(tags).map(([name, value]) => `--tag=${name}=${value}`)];
}

/** Without the receipts, the oldest first. */
export function snapshotsOf(listed: readonly ListedSnapshot[]): readonly Snapshot[] {
  const all = listed.map(parse);
  const receipts = new Map(all.map((each) => [each.receipt, each]));
  return all
    .filter(({ receipt }) => receipt === undefined)
    .map(({ snapshot, needs, bytes, mixed }): Snapshot => {
      const proof = needs === undefined ? { bytes, mixed } : receipts.get(needs);
      if (!proof) return { ...snapshot, isIncomplete: true };
      return {
        ...snapshot,
        ...(proof.bytes !== undefined && { sizeBytes: Number(proof.bytes) }),
        ...(proof.mixed !== undefined && { isMixed: true }),
      };
    })
    .toSorted((a, b) => a.takenAtMs - b.takenAtMs);
}

/** The receipts of the snapshots `ids`, and old ones whose snapshot is gone. A new receipt may be listed before its snapshot. */
export function receiptsToForget(
  listed: readonly ListedSnapshot[],
  ids: readonly string[],
  nowMs: number,
): readonly string[] {
  const all = listed.map(parse);
  const owners = new Map(all.map(({ needs, snapshot }) => [needs, snapshot.id]));
  return all.flatMap(({ receipt, snapshot }) => {
    if (receipt === undefined) return [];
    const owner = owners.get(receipt);
    return (owner === undefined ? nowMs - snapshot.takenAtMs > dayMs : ids.includes(owner)) ? [snapshot.id] : [];
  });
}

function parse({ id, time, hostname, tags: texts = [] }: ListedSnapshot) {
  const pairs = texts.map((tag) => /^([^=]*)=?(.*)$/s.exec(tag)?.slice(1) ?? []);
  const all: Labels['tags'] = Object.fromEntries(pairs);
  const {
    [ownTags.needs]: needs,
    [ownTags.receipt]: receipt,
    [ownTags.bytes]: bytes,
    [ownTags.mixed]: mixed,
    ...tags
  } = all;
  return { snapshot: { id, takenAtMs: Date.parse(time), host: hostname, tags }, needs, receipt, bytes, mixed };
}
