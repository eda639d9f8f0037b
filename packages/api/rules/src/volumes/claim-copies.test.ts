import { describe, expect, it } from 'vitest';
import { chooseClaimCopy, copiesOfClaim, type ListedCopy, lastWholeCopy } from './claim-copies.ts';

const sixHoursMs = 6 * 3_600_000;

/** 'a0 a360! b400e': the volume and the minute; ! is incomplete, ? is of 0.3, e is empty, g is a later generation. */
function copiesOf(text: string, intervalMs = sixHoursMs) {
  const snapshots = [...text.matchAll(/([a-z])(\d+)(\S*)/g)].map(
    ([, volume = '', minute, marks = '']): ListedCopy => ({
      id: `${volume}${minute}`,
      takenAtMs: Number(minute) * 60_000,
      sizeBytes: marks.includes('?') ? undefined : 1,
      isIncomplete: marks.includes('!'),
      tags: {
        claim: 'shop/data',
        volume,
        ...(marks.includes('e') && { empty: 'true' }),
        ...(marks.includes('g') && { generation: '2' }),
      },
    }),
  );
  const foreign = { id: 'x', takenAtMs: 1e12, tags: { claim: 'shop/other', volume: 'x' } };
  return copiesOfClaim([foreign, ...snapshots.toReversed()], 'shop/data', intervalMs, 2000 * 60_000);
}

function choose(text: string, wanted = 'latest', intervalMs = sixHoursMs): string {
  const choice = chooseClaimCopy(copiesOf(text, intervalMs), wanted);
  if (choice.type === 'copy') return choice.copy.id;
  return choice.type === 'ask' ? `ask ${choice.candidates.map(({ id }) => id).join(' ')}` : choice.why;
}

describe('the latest copy of a claim', () => {
  it.each([
    ['is the newest of its only volume', 'a0 a360', 'a360'],
    ['is never an incomplete one', 'a0 a360! a365!', 'a0'],
    ['is a question if none is whole', 'a0! a5!', 'ask a5'],
    ['is a question after the claim was created again', 'a0 a360 b400 b760', 'ask b760 a360'],
    ['is a question if the new volume has only incomplete copies', 'a0 b400!', 'ask b400 a0'],
    ['is a question after the volume was started empty', 'a0 a400g', 'ask a400 a0'],
    ['is a question after all files were deleted', 'a0 a360 a720e a1080e', 'ask a1080 a360'],
    ['can be that of a volume that never had files', 'a0e a360e', 'a360'],
    ['can follow an empty one', 'a0e a360', 'a360'],
    ['can be of 0.3', 'a0? a360? a720?', 'a720'],
    ['can be a save-claim of 0.3 soon after a scheduled copy', 'a0? a360? a364?', 'a364'],
    ['can be the last of several quick save-claims of 0.3', 'a0? a1? a2? a3?', 'a3'],
    ['is a question after retries of 0.3', 'a0? a360? a365? a369?', 'ask a369 a0'],
    ['can follow retries of 0.3', 'a0? a5? a10? a370?', 'a370'],
    ['can be a marked one right after retries of 0.3', 'a0? a5? a10? a15', 'a15'],
    ['is a question if one was made under a clock that was ahead', 'a0 a360 a9000', 'ask a9000 a360'],
    ['does not exist without copies', '', 'the repository has no backup of it'],
  ])('%s', (_, copies, expected) => expect(choose(copies)).toBe(expected));

  it('takes no scheduled copies of a short interval for retries', () => {
    expect(choose('a0? a5? a10?', 'latest', 300_000)).toBe('a10');
  });
});

it.each([
  ['a36', 'a360'],
  ['b', 'b400'],
  ['a', 'several ids begin with a'],
  ['x', 'it has no backup with the id x'],
])('chooses by the id %s', (wanted, expected) => expect(choose('a0 a360! b400', wanted)).toBe(expected));

it.each([
  ['a0 a360! b400', 'a0'],
  ['a0? a360? a365? a370?', 'a0'],
  ['a0 a400g', 'a400'],
  ['a0 a400g!', undefined],
  ['b0', undefined],
])('finds the last whole copy of the volume a among %s', (copies, expected) => {
  expect(lastWholeCopy(copiesOf(copies), 'a')?.id).toBe(expected);
});
