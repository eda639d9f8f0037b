import { describe, expect, it } from 'vitest';
import { switchedBugs } from '../control-plane/calibrate.ts';
import { checkApplies } from '../run/calibrate.ts';
import { bugsBySubject, plantedBugs } from './index.ts';

// Part of the quick tests, so that moving production code shows a broken bug at once.
describe('planted bugs', () => {
  it('match the present source, each edit exactly once', async () => {
    for (const bug of [...Object.values(bugsBySubject).flat(), switchedBugs]) await checkApplies(bug);
    expect(plantedBugs.length).toBeGreaterThanOrEqual(20);
    expect(new Set(plantedBugs.map(({ name }) => name)).size).toBe(plantedBugs.length);
  });

  it('do not apply to a source that has changed', async () => {
    const edits = [{ file: 'raft/quorum.ts', find: 'what is not there', replace: '' }];
    await expect(checkApplies({ name: 'stale', breaks: '', edits })).rejects.toThrow('occurs 0 times');
  });
});
