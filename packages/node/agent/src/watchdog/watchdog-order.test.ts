import { expect, it } from 'vitest';
import { dueCgroups } from './watchdog-order.ts';

it('kills each group at the later of its deadlines', () => {
  const extended = [
    { cgroups: ['early'], deadlineMs: 5 },
    { cgroups: ['late'], deadlineMs: 20 },
  ];
  const order = { cgroups: ['plain', 'early', 'late'], deadlineMs: 10, extended };
  expect([9, 10, 20].map((nowMs) => dueCgroups(order, nowMs))).toEqual([[], ['plain', 'early'], order.cgroups]);
});
