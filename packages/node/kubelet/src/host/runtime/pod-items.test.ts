import fc from 'fast-check';
import { expect, it } from 'vitest';
import { labels } from '../../identity.ts';
import { createPodItems } from './pod-items.ts';

/** The letter of an id is the pod; '0' belongs to another program. */
const sameItem = fc.constantFrom(
  ...['a1', 'a2', 'b1', 'b2', '0'].flatMap((id) =>
    [true, false].map((ready) => ({ id, ready, labels: { [labels.podUid]: id.slice(0, -1) } })),
  ),
);
const item = fc.oneof(
  sameItem,
  sameItem.map((each) => ({ ...each })),
);
type Item = { readonly id: string; readonly ready: boolean; readonly labels: Record<string, string> };

const textOf = (items: readonly Item[], uid: string): string =>
  items
    .flatMap(({ id, ready }) => (id.startsWith(uid) ? [`${id}=${ready}`] : []))
    .sort()
    .join();

it('shows the same as a comparison of whole lists', () => {
  fc.assert(
    fc.property(fc.array(fc.uniqueArray(item, { selector: ({ id }) => id })), (lists) => {
      const details = new Map<string, unknown>();
      const { byPod, replace } = createPodItems<Item>(({ ready }) => ready, details);
      for (const [at, list] of lists.entries()) {
        details.set('a1', {});
        const changed = ['a', 'b'].filter((uid) => textOf(list, uid) !== textOf(lists[at - 1] ?? [], uid));
        expect([...replace(list)].sort()).toEqual(changed);
        const expected = ['a', 'b'].map((uid) => textOf(list, uid)).filter(Boolean);
        expect([...byPod].map(([uid, own]) => textOf(own, uid)).sort()).toEqual(expected);
        expect(details.has('a1')).toBe(list.some(({ id }) => id === 'a1'));
      }
    }),
  );
});
