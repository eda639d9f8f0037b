import { untracked } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import type { Kind } from '../model/kinds.ts';
import { kinds } from './cluster.ts';
import { createLiveList, type ListQuery, type ListState, type LiveList, loading } from './live-list.ts';
import { can } from './rights.ts';

interface Shared {
  readonly list: LiveList;
  users: number;
  timer?: ReturnType<typeof setTimeout>;
}

const shared = new Map<string, Shared>();
/** A list stays open this long after its last use, so going back is immediate. */
const lingerMs = 10_000;

function release(key: string, entry: Shared): void {
  clearTimeout(entry.timer);
  entry.timer = setTimeout(() => {
    if (entry.users > 0) return;
    entry.list.stop();
    shared.delete(key);
  }, lingerMs);
}

function open(key: string): Shared {
  const [kind, query] = JSON.parse(key) as [Kind, ListQuery];
  const entry = shared.get(key) ?? { list: untracked(() => createLiveList(kind, query)), users: 0 };
  shared.set(key, entry);
  release(key, entry);
  return entry;
}

/** All components that ask for the same list share one watch. */
function useShared(wanted: readonly Kind[], query: ListQuery): readonly ListState[] {
  const keys = wanted
    .map((kind) => JSON.stringify([kind, { ...query, namespace: (kind.namespaced && query.namespace) || undefined }]))
    .join('\n');
  const entries = useMemo(() => (keys ? keys.split('\n').map((key) => [key, open(key)] as const) : []), [keys]);
  useEffect(() => {
    for (const [, entry] of entries) entry.users++;
    return () => {
      for (const [key, entry] of entries) {
        entry.users--;
        release(key, entry);
      }
    };
  }, [entries]);
  return entries.map(([, { list }]) => list.state.value);
}

export function useList(kind: Kind | undefined, query: ListQuery = {}): ListState {
  return useShared(kind ? [kind] : [], query)[0] ?? loading;
}

export interface Lists extends Pick<ListState, 'rows' | 'isLoading' | 'error' | 'lostMs'> {
  /** The kinds that the user may not list. */
  readonly forbidden: readonly Kind[];
}

/** The rows of several kinds together. Leaves out the kinds that the server lacks, or that the user may not list. */
export function useLists(keys: readonly string[], query: ListQuery = {}): Lists {
  const served = keys.flatMap((key) => kinds.value.get(key) ?? []);
  const rights = served.map((kind) => can('list', kind, { namespace: query.namespace }));
  const states = useShared(
    served.filter((_, at) => rights[at]),
    query,
  );
  const rows = useMemo(
    // `flatMap` takes many times longer for a long list.
    () => ([] as ListState['rows']).concat(...states.map((state) => state.rows)),
    keys.map((_, at) => states[at]?.rows),
  );
  const { error, lostMs } = states.find((state) => state.error) ?? {};
  const isLoading = rights.includes(undefined) || states.some((state) => state.isLoading);
  return { rows, isLoading, error, lostMs, forbidden: served.filter((_, at) => rights[at] === false) };
}
