import type { ClusterStatus } from '@trireme/status';
import { expect, it } from 'vitest';
import { claimTable } from './claim-table.ts';

it('shows the ten claims that need attention most', () => {
  const claims = Array.from({ length: 500 }, (_, at) => ({
    ...{ name: `shop/c${at}`, node: 'm1', report: at === 7 ? 'unknown' : 'listed' },
    ...{ lastCopyMs: at === 7 ? undefined : 600_000 - at * 1000, problem: at === 3 ? 'incomplete' : undefined },
  }));
  const lines = claimTable({ claims } as unknown as ClusterStatus, 600_000)?.split('\n') ?? [];
  expect(lines.slice(1, 4).map((line) => line.trim().replaceAll(/ +/g, ' '))).toEqual([
    'shop/c3 m1 3s ago incomplete',
    'shop/c7 m1 unknown',
    'shop/c499 m1 8m19s ago',
  ]);
  expect(lines.slice(11)).toEqual(['490 more are in: ./trireme status -o json']);
});
