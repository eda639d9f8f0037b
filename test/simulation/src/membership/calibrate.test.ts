import { expect, it } from 'vitest';
import { membershipBugs } from '../planted/membership.ts';
import { calibrate } from '../run/calibrate.ts';

it('the simulation of membership finds a planted bug with each checker', async ({ signal }) => {
  const bugs = [...new Map(membershipBugs.toReversed().map((bug) => [bug.checker, bug])).values()];
  const found = await calibrate({ subject: 'membership', seeds: 200, bugs, signal });
  expect(found.map(({ checker }) => checker)).toEqual(bugs.map(({ checker }) => checker));
});
