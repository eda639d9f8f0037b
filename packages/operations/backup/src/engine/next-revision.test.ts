import { expect, it } from 'vitest';
import { nextRevision } from './next-revision.ts';

const nowMs = Date.UTC(2026, 5, 1);
const first = nextRevision(500, nowMs);
const minuteMs = 60_000;

it.each([
  ['the same backup on an empty disk', 500, nowMs + minuteMs],
  ['an older backup', 70, nowMs + minuteMs],
  ['a backup of the restored cluster', first + 10, nowMs + minuteMs],
  ['the former data and a clock that stands still', first, nowMs],
  ['the former data and a clock in 1970', first, 5000],
])('passes a million writes after a restore, with %s', (_, known, atMs) => {
  expect(nextRevision(known, atMs)).toBeGreaterThan(first + 1_000_000);
});

it('passes a restore from before the snapshot, with a clock in 1970', () => {
  expect(nextRevision(500, 5000, nowMs + 1)).toBeGreaterThan(first + 1_000_000);
});

it('tells two restores on empty disks apart while the clock is behind', () => {
  expect(nextRevision(500, 2 * minuteMs, nowMs) - nextRevision(500, minuteMs, nowMs)).toBe(60_000);
});

it('passes an earlier restore of the same snapshot, whose revisions a wrong clock once raised far ahead', () => {
  const ahead = nextRevision(500, Date.UTC(2040, 0));
  const [evening, morning] = [nowMs + 23 * 60 * minuteMs, nowMs + 30 * 60 * minuteMs];
  expect(nextRevision(ahead, morning, nowMs)).toBeGreaterThan(nextRevision(ahead, evening, nowMs) + 1_000_000);
});

it('stays exact for centuries', () => {
  expect(Number.isSafeInteger(nextRevision(500, Date.UTC(2500, 0)))).toBe(true);
});
