/** A snapshot in the repository. Those of claims have the tags `claim` and `volume`, and may have `generation` and `empty`. */
export interface ListedCopy {
  readonly id: string;
  readonly takenAtMs: number;
  readonly tags: Readonly<Record<string, string>>;
  /** Absent for the snapshots of 0.3, which recorded neither this nor whether they are whole. */
  readonly sizeBytes?: number | undefined;
  /** Stands in for a missing `sizeBytes`. */
  readonly measuredBytes?: number | undefined;
  readonly isIncomplete?: boolean | undefined;
  readonly isMixed?: boolean | undefined;
}

/** A copy of the data of a claim. */
export interface ClaimCopy {
  readonly id: string;
  readonly takenAtMs: number;
  readonly volume: string;
  /** Set after a person has started the volume empty: the same name then stands for other data. */
  readonly generation?: string | undefined;
  readonly sizeBytes?: number | undefined;
  /** The volume had no file. */
  readonly isEmpty: boolean;
  /** Its files are known to be from different moments. Copies of 0.3 do not say. */
  readonly isMixed?: boolean | undefined;
  /** 'doubtful': nothing records whether the copy is whole, and it is one of a run of retries. 'future': whole, but dated by a wrong clock. */
  readonly state: 'whole' | 'incomplete' | 'doubtful' | 'future';
}

export type CopyChoice =
  | { readonly type: 'copy'; readonly copy: ClaimCopy }
  /** Only a person can know. The candidates are the newest first. */
  | { readonly type: 'ask'; readonly why: string; readonly candidates: readonly ClaimCopy[] }
  | { readonly type: 'none'; readonly why: string };

/** 0.3 repeats a failed copy after a pause of at least this, and a whole one only after the interval. */
const shortestRetryMs = 220_000;

/** Machines whose clocks differ by less than this still agree on the order of copies. */
const clockSlackMs = 3_600_000;

/** The copies of the claim NAMESPACE/NAME, the oldest first. `intervalMs`: the cluster's, by which retries are recognized. */
export function copiesOfClaim(
  snapshots: readonly ListedCopy[],
  claim: string,
  intervalMs = 0,
  nowMs = Number.POSITIVE_INFINITY,
): readonly ClaimCopy[] {
  const own = snapshots.filter(({ tags }) => tags.claim === claim).toSorted((a, b) => a.takenAtMs - b.takenAtMs);
  const doubtful = new Set(
    [...Map.groupBy(own, ({ tags }) => tags.volume).values()].flatMap((all) => retriesAmong(all, intervalMs)),
  );
  return own.map((snapshot) => {
    const { id, takenAtMs, tags, measuredBytes, sizeBytes = measuredBytes, isIncomplete, isMixed } = snapshot;
    const ifWhole = takenAtMs > nowMs + clockSlackMs ? 'future' : 'whole';
    const state = isIncomplete ? 'incomplete' : doubtful.has(snapshot) ? 'doubtful' : ifWhole;
    const { volume = '', generation, empty } = tags;
    return { id, takenAtMs, volume, generation, sizeBytes, isEmpty: empty === 'true', isMixed, state };
  });
}

/** Three or more unmarked snapshots at the pace of retries. Two can be a scheduled copy and a `save-claim`. */
function retriesAmong(snapshots: readonly ListedCopy[], intervalMs: number): readonly ListedCopy[] {
  const unmarked = snapshots.filter(({ sizeBytes, isIncomplete }) => sizeBytes === undefined && !isIncomplete);
  const isRetried = (at: number): boolean => {
    const gapMs = (unmarked[at + 1]?.takenAtMs ?? Number.NaN) - (unmarked[at]?.takenAtMs ?? Number.NaN);
    return gapMs >= shortestRetryMs && gapMs < intervalMs / 2;
  };
  return unmarked.filter((_, at) => [at - 2, at - 1, at].some((first) => isRetried(first) && isRetried(first + 1)));
}

/** The copies of the data that a volume had last: none from before it was started empty. */
export function copiesOfVolume(copies: readonly ClaimCopy[], volume: string): readonly ClaimCopy[] {
  const own = copies.filter((copy) => copy.volume === volume);
  return own.filter(({ generation }) => generation === own.at(-1)?.generation);
}

export function lastWholeCopy(copies: readonly ClaimCopy[], volume: string): ClaimCopy | undefined {
  return copiesOfVolume(copies, volume).findLast(isWhole);
}

/** The copy that a value of `restoreFromAnnotation` means. */
export function namedCopy(copies: readonly ClaimCopy[], name: string | undefined): ClaimCopy | undefined {
  return name ? (copies.find((copy) => copy.id === name && isWhole(copy)) ?? lastWholeCopy(copies, name)) : undefined;
}

/** Chooses among the copies of one claim: by the beginning of an id, or for 'latest' the newest whole copy if that is beyond doubt. */
export function chooseClaimCopy(copies: readonly ClaimCopy[], wanted: string): CopyChoice {
  if (wanted !== 'latest') {
    const [copy, ...more] = copies.filter(({ id }) => id.startsWith(wanted));
    if (!copy) return { type: 'none', why: `it has no backup with the id ${wanted}` };
    return more.length > 0 ? { type: 'none', why: `several ids begin with ${wanted}` } : { type: 'copy', copy };
  }
  const series = [...Map.groupBy(copies, ({ volume, generation }) => `${volume}/${generation}`).values()];
  const candidates = series.flatMap(candidatesOf).toSorted((a, b) => b.takenAtMs - a.takenAtMs);
  const [copy, other] = candidates;
  if (!copy) return { type: 'none', why: 'the repository has no backup of it' };
  if (!other && isWhole(copy)) return { type: 'copy', copy };
  return { type: 'ask', why: series.length > 1 ? 'its copies are of several volumes' : doubts[copy.state], candidates };
}

/** By the state of the newest candidate. */
const doubts: Readonly<Record<ClaimCopy['state'], string>> = {
  whole: 'its volume was empty at the newest copy',
  incomplete: 'it has no whole copy',
  doubtful: 'its newest copies look like retries of a failed copy',
  future: 'a copy is dated in the future, so a clock is or was wrong',
};

/** The copies of one series that a person can mean. */
function candidatesOf(series: readonly ClaimCopy[]): readonly ClaimCopy[] {
  const newest = series.findLast(({ state }) => state !== 'incomplete') ?? series.at(-1);
  const withData = series.findLast((copy) => isWhole(copy) && !copy.isEmpty);
  return series.filter((copy) => copy === newest || copy === withData);
}

function isWhole({ state }: ClaimCopy): boolean {
  return state === 'whole';
}
