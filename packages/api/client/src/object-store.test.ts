import type { ApiObject } from '@trireme/schema';
import { createSeededRandom } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { createObjectStore } from './object-store.ts';

it('finds by an index what a search of all objects finds', () => {
  const random = createSeededRandom(1);
  const pick = (): string => String(Math.floor(random.float() * 4));
  const byFinalizer = ({ metadata }: ApiObject) => metadata.finalizers ?? [];
  const { lister, set, remove, replace } = createObjectStore<ApiObject>();
  for (let step = 0; step < 1000; step++) {
    const ownerReferences = [{ apiVersion: 'v1', kind: 'X', name: 'x', uid: pick(), controller: pick() !== '0' }];
    const metadata = {
      name: pick(),
      namespace: pick(),
      resourceVersion: `${step}`,
      finalizers: [pick(), pick()],
      ownerReferences,
    };
    const object = { apiVersion: 'v1', kind: 'X', metadata };
    if (step % 97 === 0) replace([object]);
    else (pick() === '0' ? remove : set)(object);
    if (step < 20) continue;
    const [a, b] = [pick(), pick()];
    const search = (matches: (object: ApiObject) => unknown) => new Set(lister.list().filter(matches));
    expect(new Set(lister.indexed?.(byFinalizer, [a, b]))).toEqual(
      search((each) => [a, b].every((key) => byFinalizer(each).includes(key))),
    );
    expect(new Set(lister.list(a))).toEqual(search((each) => each.metadata.namespace === a));
    expect(new Set(lister.controlledBy(a))).toEqual(
      search((each) => each.metadata.ownerReferences?.some(({ uid, controller }) => controller && uid === a)),
    );
  }
});
