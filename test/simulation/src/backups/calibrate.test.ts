import { expect, it } from 'vitest';
import { backupBugs } from '../planted/backups.ts';
import { calibrate } from '../run/calibrate.ts';
import { simulate } from './simulate.ts';

it('the simulation of backups finds each planted bug with its checker', async ({ signal }) => {
  const found = await calibrate({ subject: 'backups', seeds: 500, bugs: backupBugs, signal });
  expect(found.map(({ bug, checker }) => [bug.name, checker])).toEqual(
    backupBugs.map((bug) => [bug.name, bug.checker]),
  );
});

it('the simulation of backups repeats a seed, event by event', async () => {
  const [first, other, again] = [await simulate(1), await simulate(2), await simulate(1)];
  expect(again).toEqual(first);
  expect(other.digest).not.toBe(first.digest);
});
