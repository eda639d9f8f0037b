import { describe, expect, it } from 'vitest';
import { backupsToPrune, planBackups, type ScheduleFacts, type ScheduleStep } from './plan-backups.ts';

const base = { nowMs: 1000, intervalMs: 100, takenAtMs: [950], savePauseMs: 0 };
const copy = { copiedMs: 950, usableMs: 950, pauseMs: 0 };

describe('planBackups', () => {
  it.each<[string, Partial<ScheduleFacts>, ScheduleStep]>([
    ['saves the first backup', { takenAtMs: [] }, { type: 'save' }],
    ['pauses after the start', { takenAtMs: [], savePauseMs: 30 }, { type: 'wait', ms: 30 }],
    ['keeps the interval through a restart', {}, { type: 'wait', ms: 50 }],
    ['saves when the interval is over', { takenAtMs: [800, 900] }, { type: 'save' }],
    ['does not wait for a backup from the future', { takenAtMs: [800, 9000] }, { type: 'save' }],
    ['looks at the clock every minute', { intervalMs: 3_600_000 }, { type: 'wait', ms: 60_000 }],
    ['saves none if the schedule is off', { intervalMs: 0, takenAtMs: [] }, { type: 'wait', ms: 60_000 }],
    ['copies the newest', { takenAtMs: [850, 950], copy: { ...copy, copiedMs: 850 } }, { type: 'copy' }],
    ['copies it once', { copy }, { type: 'wait', ms: 50 }],
    ['repeats a copy, not the backup', { copy: { ...copy, copiedMs: 850, pauseMs: 20 } }, { type: 'wait', ms: 20 }],
    [
      'saves while copies fail',
      { takenAtMs: [900], copy: { usableMs: 900, copiedMs: 1, pauseMs: 20 } },
      { type: 'save' },
    ],
    ['replaces a backup of unknown origin', { copy: { ...copy, usableMs: undefined, copiedMs: 1 } }, { type: 'save' }],
    ['opens the repository first', { takenAtMs: [], openInMs: 0 }, { type: 'open' }],
    ['rehearses when that is due', { copy, rehearseInMs: 0 }, { type: 'rehearse' }],
  ])('%s', (_, facts, step) => expect(planBackups({ ...base, ...facts })).toEqual(step));
});

describe('backupsToPrune', () => {
  it.each([
    ['nothing of too few', [1, 2], []],
    ['the oldest', [1, 2, 3, 4], [1, 2]],
    ['not the newest for some from the future', [1, 2, 3, 20, 30], [1]],
    ['no endless row from the future', [9, 20, 30, 40], [20]],
  ])('deletes %s', (_, takenAtMs, pruned) => expect(backupsToPrune(takenAtMs, 2, 10)).toEqual(pruned));
});
