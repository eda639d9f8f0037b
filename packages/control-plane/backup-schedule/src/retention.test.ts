import { dayMs, hourMs } from '@trireme/base';
import { expect, it } from 'vitest';
import type { Copy } from './copy.ts';
import { copiesToForget } from './retention.ts';

const nowMs = Date.UTC(2026, 11, 30, 23);
const claim = { claim: 'shop/db', volume: 'pvc-1' };
const copy = (id: string, ageHours: number, tags: Copy['tags'] = claim): Copy => ({
  id,
  host: 'shop',
  tags,
  takenAtMs: nowMs - ageHours * hourMs,
});
const broken = (id: string, ageHours: number): Copy => ({ ...copy(id, ageHours), isIncomplete: true });
const at = (revision: number, member = 'm1') => ({ member, era: '1', revision: String(revision) });

it.each<[string, readonly Copy[], string]>([
  ['the oldest of a day', [copy('a', 3), copy('b', 2), copy('c', 1)], 'a'],
  ['no whole copy for incomplete ones', [copy('a', 5), copy('b', 4), broken('c', 3), broken('d', 2)], 'c'],
  ['an incomplete copy a day after a whole one', [broken('a', 30), copy('b', 1)], 'a'],
  ['no copy of another volume', [copy('a', 3, { ...claim, volume: 'pvc-0' }), copy('b', 2), copy('c', 1)], ''],
  ['no copy for those from the future', [copy('a', 2), copy('b', 1), copy('c', -30), copy('d', -31)], ''],
  ['the oldest of a member', [copy('a', 3, at(1)), copy('b', 2, at(2)), copy('c', 1, at(3))], 'a'],
  ['not the best copy for stale ones', [copy('a', 3, at(9)), copy('b', 2, at(2)), copy('c', 1, at(3))], ''],
  ['not for another member', [copy('a', 3, { member: 'm2' }), copy('b', 2, at(2)), copy('c', 1, at(3))], ''],
  ['nothing of other programs', [copy('a', 3, {}), copy('b', 2, {}), copy('c', 1, {})], ''],
])('forgets %s', (_, copies, ids) => {
  expect(copiesToForget(copies, 2, nowMs).map(({ id }) => id)).toEqual([...ids]);
});

it('keeps a copy for each of 7 days, 4 weeks and 6 months', () => {
  const copies = Array.from({ length: 365 }, (_, day) => copy(String(day), (day * dayMs) / hourMs));
  const gone = copiesToForget(copies, 1, nowMs);
  expect(copies.filter((each) => !gone.includes(each)).map(({ id }) => Number(id))).toEqual([
    0, 1, 2, 3, 4, 5, 6, 10, 17, 30, 60, 91, 121, 152,
  ]);
});
