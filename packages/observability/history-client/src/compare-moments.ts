import { equalJson } from '@trireme/base';
import type { Author, Change } from './wire.ts';
import { type NoiseOptions, withoutNoise } from './without-noise.ts';

/** How one object differs between two moments. */
export interface ObjectDifference
  extends Pick<
    Change,
    'group' | 'version' | 'resource' | 'kind' | 'namespace' | 'name' | 'ownerUid' | 'before' | 'after'
  > {
  /** `replaced`: it was deleted, and created again under its name. */
  readonly type: Change['type'] | 'replaced';
  /** Those whose changes are visible, in the order of their first change. */
  readonly authors: readonly Author[];
}

/**
 * Folds all changes between two moments, with their objects and in any order, into one difference for each object. Objects that
 * came and went, or that were changed back, are left out.
 */
export function compareMoments(changes: readonly Change[], options: NoiseOptions = {}): readonly ObjectDifference[] {
  const isVisible = ({ before, after }: Pick<Change, 'before' | 'after'>): boolean =>
    before && after ? !equalJson(withoutNoise(before, options), withoutNoise(after, options)) : before !== after;
  const byObject = new Map<string, Change[]>();
  for (const change of [...changes].sort((a, b) => a.revision - b.revision)) {
    const key = [change.namespace, change.kind, change.group, change.name].join('\0');
    if (!byObject.get(key)?.push(change)) byObject.set(key, [change]);
  }
  const sorted = [...byObject].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.flatMap(([, own]): readonly ObjectDifference[] => {
    const { before, uid } = own[0] as Change;
    const { group, version, resource, kind, namespace, name, ownerUid, after, uid: lastUid } = own.at(-1) as Change;
    const type = !before ? 'created' : !after ? 'deleted' : uid === lastUid ? 'updated' : 'replaced';
    const versions = { ...(before && { before }), ...(after && { after }) };
    if (type !== 'replaced' && !isVisible(versions)) return [];
    const authors = own.filter(isVisible).flatMap(({ author }) => (author ? [author] : []));
    const distinct = new Map(authors.map((author) => [`${author.user}\0${author.manager}`, author]));
    const object = { group, version, resource, kind, namespace, name, ...(ownerUid && { ownerUid }) };
    return [{ type, ...object, authors: [...distinct.values()], ...versions }];
  });
}
