import { expect, it } from 'vitest';
import { expandedText } from './target.ts';
import { coveredPaths, loadTarget } from './targets.ts';

it.each([...coveredPaths.keys()])('%s accepts its seeds', async (name) => {
  const target = await loadTarget(name);
  const seeds = await target.seeds();
  const refused: number[] = [];
  for (const [i, seed] of seeds.entries()) if (!(await target.check(Buffer.from(seed)))) refused.push(i);
  expect(seeds.length).toBeGreaterThan(0);
  expect(refused).toEqual([]);
});

it('repeats the marked pieces of a text', () => {
  expect(expandedText(Buffer.from('[«1 a§,»«1 b»]'))).toBe('[a0,a1,a2,a3,bbbb]');
});
