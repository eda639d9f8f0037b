import type { World } from './world.ts';

/** What clients of the store have seen. It checks their answers, and knows which writes have no copy. */
export interface StoreTruth {
  /** The highest revision that a client has seen. */
  highestSeen: number;
  /** The acknowledged writes that must still exist, the oldest first. The value of a write is its time. */
  writes: { readonly revision: number; readonly atMs: number }[];
}

export function createStoreTruth(): StoreTruth {
  return { highestSeen: 0, writes: [] };
}

/** One client writes, one request after another. `formerMs`: the value that the write has replaced. */
export function checkWrite(
  world: World,
  truth: StoreTruth,
  write: StoreTruth['writes'][number],
  formerMs: number,
): void {
  const { revision } = write;
  if (revision <= truth.highestSeen)
    world.fail('revisions-grow', `a write got the revision ${revision}, and a client has seen ${truth.highestSeen}`);
  const last = truth.writes.at(-1);
  if (last && formerMs < last.atMs) world.fail('writes-stay', `the write with the revision ${last.revision} is gone`);
  truth.highestSeen = revision;
  truth.writes.push(write);
}

/** The operator has given up the writes after this revision. */
export function giveUpWrites(truth: StoreTruth, revision: number): void {
  truth.writes = truth.writes.filter((write) => write.revision <= revision);
}

/** The time of the oldest write that no backup in the repository has. */
export function oldestUnsavedWrite({ storage }: World, { writes }: StoreTruth): number | undefined {
  const saved = Math.max(0, ...(storage.repository?.snapshots ?? []).map(({ backup }) => backup?.revision ?? 0));
  return writes.find(({ revision }) => revision > saved)?.atMs;
}

/** `id`: the copy that the product takes for "latest". */
export function checkLatest(world: World, id: string): void {
  const { snapshots = [], savedRevision = 0 } = world.storage.repository ?? {};
  const revision = snapshots.find(({ listed }) => listed.id === id)?.backup?.revision ?? 0;
  if (revision < savedRevision)
    world.fail('latest-is-newest', `"latest" is ${id} with the revision ${revision}, and ${savedRevision} was saved`);
}
