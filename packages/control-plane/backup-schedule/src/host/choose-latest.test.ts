import { dayMs } from '@trireme/base';
import { expect, it } from 'vitest';
import { type Copy, tagsOfBackup } from '../copy.ts';
import { chooseLatest } from './choose-latest.ts';

type Made = Copy & { readonly revision: number };
const old = (id: string, member: string, takenAtMs: number, revision: number): Made => ({
  ...{ id, host: 'shop', takenAtMs, revision },
  tags: { member },
});
const placed = (id: string, member: string, takenAtMs: number, revision: number, era = 1): Made => ({
  ...old(id, member, takenAtMs, revision),
  tags: tagsOfBackup(member, { era, revision }, takenAtMs),
});

it.each<[string, readonly Made[], chosen: string, opened: string]>([
  ['by revision, not by upload', [placed('a', 'm1', 1, 20), placed('b', 'm2', 2, 10)], 'a', ''],
  ['a restored cluster under a clock that is behind', [placed('a', 'm1', 1, 5, 2), placed('b', 'm1', 2, 90)], 'a', ''],
  ['the last of one server of 0.3', [old('a', 'm1', 1, 1), old('b', 'm1', 2, 2)], 'b', ''],
  [
    'no server of 0.3 that was cut off',
    [old('a', 'm1', 1, 20), old('b', 'm3', 2, 9), old('c', 'm3', 3, 9)],
    'a',
    'acb',
  ],
  [
    'the survivor of a recovery by 0.3',
    [old('a', 'm1', 1, 20), old('b', 'm3', 2, 9), old('c', 'm3', 3, 12)],
    'c',
    'acb',
  ],
  ['a copy of 0.3 after a rollback', [placed('a', 'm1', 1, 20), old('b', 'm1', 2, 30)], 'b', 'b'],
  ['no stale copy of 0.3 during an upgrade', [placed('a', 'm1', 1, 20), old('b', 'm3', 2, 9)], 'a', 'b'],
  ['without opening old copies', [old('a', 'm3', 1, 9), placed('b', 'm1', 2 * dayMs, 20)], 'b', ''],
])('chooses %s', async (_, copies, chosen, opened) => {
  let asked = '';
  const { copy } = await chooseLatest(copies, async ({ id, revision }) => {
    asked += id;
    return revision;
  });
  expect([copy.id, asked]).toEqual([chosen, opened]);
});

it('names a copy that it could not compare', async () => {
  const copies = [placed('a', 'm1', 1, 20), old('b', 'm3', 2, 30)];
  const { notes } = await chooseLatest(copies, () => Promise.reject(new Error('damaged')));
  expect(notes).toEqual(['The backup b of m3 may be newer, but does not open: damaged']);
});
