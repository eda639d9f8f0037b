import { expect, it } from 'vitest';
import type { Part } from './cluster-view.ts';
import { decide, firstRun } from './decide.ts';

it('stops after a failed backup even if a node has joined meanwhile', () => {
  const part = (role: Part['role'], name: string): Part => ({
    ...{ id: name, role, name, address: name, version: '0.3.0', isLocal: true },
    state: { changes: [], installed: [] },
  });
  const view = { parts: [part('member', 'm1'), part('node', 'joined')], isFinalized: true };
  const run = { ...firstRun, prepared: ['m1'], orders: 1, hasBackup: true, error: 'the disk is full' };
  const goal = { id: 'a', version: '0.4.0', timeoutMs: 1000, allowsDowntime: true, allowsNoRollback: false };
  expect(decide(goal, run, view, 0)).toMatchObject({
    action: { type: 'finish', isSuccess: false },
    text: 'Nothing was restarted: the disk is full',
  });
});
