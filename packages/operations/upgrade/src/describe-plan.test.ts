import { expect, it } from 'vitest';
import type { Part } from './cluster-view.ts';
import { rollbackCaution } from './describe-plan.ts';

it.each([
  ['0.3.0', '0.4.0', true],
  ['0.4.0', '0.4.1', false],
  ['0.3.0', '0.3.1', false],
])('warns of the repository when %s returns in place of %s: %s', (from, to, warns) => {
  const state = { changes: [{ from, to, atMs: 1, hasWayBack: true }], installed: [] };
  const part = { id: 'm1', role: 'member', name: 'm1', address: 'm1', version: to, isLocal: true, state } as Part;
  expect(rollbackCaution({ parts: [part], isFinalized: true })?.includes('--backup-repository') ?? false).toBe(warns);
});
