import { copyOn, marked, offeringNode, volumeWith } from '@trireme/rules/testing';
import { type Replica, type ReplicaHealth, replicaHealth } from '@trireme/rules/volumes';
import { describe, expect, it } from 'vitest';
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

describe('with a replicated volume', () => {
  const state = { changes: [{ from: '0.3.0', to: '0.4.0', atMs: 1, hasWayBack: true }], installed: [] };
  const parts = ['a', 'b'].map(
    (name): Part => ({ id: name, role: 'node', name, address: name, version: '0.4.0', isLocal: true, state }),
  );
  const viewWith = (other: Replica) => {
    const health = replicaHealth(volumeWith([copyOn('a', 'Paired'), other]), [offeringNode('a'), offeringNode('b')]);
    return { parts, isFinalized: true, volumes: [{ ...(health as ReplicaHealth), name: 'shop/db' }] };
  };
  const [whole, syncing] = [
    viewWith(copyOn('b', 'Paired')),
    viewWith(marked(copyOn('b', 'Incomplete', { syncedPercent: 40 }))),
  ];
  const goal = { id: 'a', version: '0.4.1', timeoutMs: 1000, allowsDowntime: true, allowsNoRollback: false };
  const begun = { ...firstRun, prepared: ['a', 'b'], orders: 3, hasSwitched: true };

  it('waits for both copies, and pauses when the time is over', () => {
    const { run, text } = decide(goal, begun, syncing, 0);
    expect(text).toMatch(/^Waiting: the volume shop\/db .* 40%/);
    expect(decide(goal, run, syncing, 999)).toEqual({ run, action: { type: 'wait' } });
    expect(decide(goal, run, syncing, 1000).text).toMatch(/^The upgrade has paused/);
    expect(decide(goal, run, { ...whole, volumes: 'no answer' }, 1).action.type).toBe('wait');
    expect(decide(goal, run, whole, 999)).toMatchObject({ run: { awaited: undefined }, action: { type: 'order' } });
    expect(decide({ ...goal, without: ['b'] }, run, syncing, 1).action.type).toBe('order');
  });

  it.each([undefined, '0.3.0'])('does not go to 0.3 with the version %s', (version) => {
    expect(decide({ ...goal, version }, firstRun, whole, 0).text).toMatch(/^Nothing was .* cannot run replicated/);
    expect(decide({ ...goal, version }, firstRun, { ...whole, volumes: [] }, 0).action.type).toBe('order');
  });
});
