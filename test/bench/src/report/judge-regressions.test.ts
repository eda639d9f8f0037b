import { expect, it } from 'vitest';
import { judgeRegressions } from './judge-regressions.ts';
import { compare, type Side, spreadOf } from './report.ts';

const side = (opsPerSecond: number, cpuUsPerOp: number) => ({ opsPerSecond, cpuUsPerOp }) as Side;

it('finds each work that takes over a tenth more time or CPU than in the other release', () => {
  const rows = Object.entries({ near: side(92, 109), slow: side(80, 100), costly: side(200, 112) }).map(
    ([work, ours]) => compare({ work, clients: 1, ours, peer: side(100, 100) }),
  );
  const hour = { name: 'hour', unit: 's', ours: spreadOf([13]), peer: spreadOf([10]) };
  const missed = judgeRegressions(rows, [hour]).filter(({ met }) => !met);
  expect(missed.map(({ text, seen }) => `${text}: ${seen}`)).toEqual([
    'slow at 1: time at most 1.1 times: 1.25 times',
    'costly at 1: CPU at most 1.1 times: 1.12 times',
    'hour at most 1.1 times: 1.30 times',
  ]);
});
