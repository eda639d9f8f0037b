import { describe, expect, it } from 'vitest';
import { calibrate } from '../run/calibrate.ts';
import { plantedBugs } from './index.ts';

describe('planted bugs', () => {
  // `npm run simulate -- --calibrate` looks for all of them.
  it('are found: one of each part, which needs few seeds', async ({ signal }) => {
    const names = [
      'vote-for-old-log',
      'append-without-previous',
      'write-not-synced',
      'sessions-not-stored',
      'watch-late-after-snapshot',
      'lease-expired-by-follower',
      'alarm-not-stored',
    ];
    const bugs = plantedBugs.filter(({ name }) => names.includes(name));
    expect(bugs).toHaveLength(names.length);
    const found = await calibrate({ seeds: 500, bugs, signal });
    expect(found.filter(({ seeds }) => seeds === undefined).map(({ bug }) => bug.name)).toEqual([]);
  });
});
