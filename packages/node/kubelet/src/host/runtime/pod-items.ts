import { labels } from '../../identity.ts';

interface Item {
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** The sandboxes or the containers of the last list. Each sync of each pod lists them all, so an unchanged item must cost little. */
export interface PodItems<T> {
  /** By pod uid. Items without that label are left out: another program made them. */
  readonly byPod: ReadonlyMap<string, readonly T[]>;
  /** Takes a new list, which must not change afterwards. Returns the uids of pods with an item that is new, gone or in another state. */
  replace(items: readonly T[]): ReadonlySet<string>;
}

/** `details` is a cache by id, from which items that are gone are removed. */
export function createPodItems<T extends Item>(
  stateOf: (item: T) => unknown,
  details: Map<string, unknown>,
): PodItems<T> {
  const byPod = new Map<string, readonly T[]>();
  const byId = new Map<string, { readonly uid: string; readonly state: unknown }>();
  let previous: readonly T[] = [];
  return {
    byPod,
    replace(items) {
      const changed = new Set<string>();
      const put = (uid: string, id: string, ...present: readonly T[]): void => {
        const own = [...(byPod.get(uid) ?? []).filter((other) => other.id !== id), ...present];
        if (own.length > 0) byPod.set(uid, own);
        else byPod.delete(uid);
        changed.add(uid);
      };
      let mayHaveLost = items.length < previous.length;
      items.forEach((item, index) => {
        const before = previous[index];
        if (item === before) return;
        if (before && before.id !== item.id) mayHaveLost = true;
        const known = byId.get(item.id);
        const uid = known?.uid ?? item.labels[labels.podUid];
        if (!uid || (known && known.state === stateOf(item))) return;
        byId.set(item.id, { uid, state: stateOf(item) });
        put(uid, item.id, item);
      });
      previous = items;
      if (mayHaveLost) {
        const listed = new Set(items.map(({ id }) => id));
        for (const [id, { uid }] of byId) {
          if (listed.has(id)) continue;
          byId.delete(id);
          put(uid, id);
        }
      }
      for (const id of details.keys()) if (!byId.has(id)) details.delete(id);
      return changed;
    },
  };
}
