import { expect, it } from 'vitest';
import { clockOffsetOfDate } from './clock-offset.ts';

it.each([
  ['the same clock', 100, 0],
  ['a slow answer', 104, 0],
  ['a header that was cached', 99, 0],
  ['a clock that is ahead', 165, 60_000],
  ['a clock that is behind', 38, -60_000],
  ['no header', undefined, undefined],
])('measures %s', (_, seconds, wanted) => {
  const date = seconds === undefined ? undefined : new Date(seconds * 1000).toUTCString();
  expect(clockOffsetOfDate(date, { sentMs: 100_000, receivedMs: 105_000 })).toBe(wanted);
});
