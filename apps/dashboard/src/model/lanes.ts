import type { Change } from '@trireme/history-client/wire';
import { isNoise } from './changes.ts';

/** The changes of one object. */
export interface Lane {
  readonly uid: string;
  /** The number of owners above it. */
  readonly depth: number;
  /** Oldest first. */
  readonly changes: readonly [Change, ...Change[]];
}

/** Each object below its owner. Families with a failure come first, then those that changed last. */
export function lanesOf(changes: readonly Change[]): readonly Lane[] {
  const shown = changes.filter((change) => !isNoise(change));
  const byUid = Map.groupBy(
    shown.sort((a, b) => a.revision - b.revision),
    ({ uid }) => uid,
  ) as Map<string, [Change, ...Change[]]>;
  const ownerOf = (uid: string): string | undefined => {
    const owner = byUid.get(uid)?.at(-1)?.ownerUid;
    return owner !== undefined && byUid.has(owner) ? owner : undefined;
  };
  const children = Map.groupBy(byUid.keys(), ownerOf);
  const familyOf = (uid: string, depth: number): readonly Lane[] => [
    { uid, depth, changes: byUid.get(uid) as Lane['changes'] },
    ...(children.get(uid) ?? []).toReversed().flatMap((child) => familyOf(child, depth + 1)),
  ];
  const families = (children.get(undefined) ?? []).map((uid) => {
    const lanes = familyOf(uid, 0);
    const own = lanes.flatMap((lane) => lane.changes);
    return {
      lanes,
      hasFailed: own.some(({ mark }) => mark === 'failure'),
      last: Math.max(...own.map(({ revision, part }) => (part === 'status' ? 0 : revision))),
    };
  });
  return families
    .sort((a, b) => Number(b.hasFailed) - Number(a.hasFailed) || b.last - a.last)
    .flatMap(({ lanes }) => lanes);
}

/** Keeps the most important change of each interval of `slotMs`, so that marks do not overlap. */
export function thinOut(changes: readonly Change[], slotMs: number): readonly Change[] {
  const weight = ({ mark, part, type }: Change): number =>
    mark ? 3 : type !== 'updated' ? 2 : part === 'status' ? 0 : 1;
  const kept: Change[] = [];
  for (const change of changes) {
    const last = kept.at(-1);
    if (!last || Date.parse(change.time) - Date.parse(last.time) >= slotMs) kept.push(change);
    else if (weight(change) > weight(last)) kept[kept.length - 1] = change;
  }
  return kept;
}
