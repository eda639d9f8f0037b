import { expect, it } from 'vitest';
import { type Lock, planUnlock } from './dead-locks.ts';

const reused = 7;
const facts = { nowMs: 3_600_000, hostname: 'm1', isOtherProgram: (pid: number) => pid === reused };
const lock = (hostname: string, pid: number, exclusive: boolean, ageMinutes = 1): Lock => ({
  hostname,
  pid,
  exclusive,
  time: new Date(facts.nowMs - ageMinutes * 60_000).toISOString(),
});

it.each([
  ['leaves the usual cases to restic', [lock('m1', 8, true)], 'dead'],
  ['does not judge the processes of another host', [lock('m2', reused, true)], 'dead'],
  ['removes a lock whose process id is reused', [lock('m1', reused, true), lock('m2', 9, false, 31)], 'all'],
  ['never removes a lock that may be alive', [lock('m1', reused, true), lock('m2', 9, false, 29)], 'none'],
  ['does not remove all while new locks can come', [lock('m1', reused, false)], 'none'],
])('%s', (_, locks, plan) => expect(planUnlock(locks, facts)).toBe(plan));
