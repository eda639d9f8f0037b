import { expect, it } from 'vitest';
import { replicaBugs } from '../planted/replicas.ts';
import { calibrate } from '../run/calibrate.ts';
import { simulate } from './simulate.ts';

it('the simulation of replicas finds each planted bug', async ({ signal }) => {
  const found = await calibrate({ subject: 'replicas', seeds: 500, bugs: replicaBugs, signal });
  expect(found.filter(({ seeds }) => seeds === undefined).map(({ bug }) => bug.name)).toEqual([]);
});

it('the simulation of replicas repeats a seed, event by event', async () => {
  const [first, other, again] = [await simulate(1), await simulate(2), await simulate(1)];
  expect(again).toEqual(first);
  expect(other.digest).not.toBe(first.digest);
});
