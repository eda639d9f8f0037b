import type { Pod, PodStatus } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { makePod } from '../../test/make-pod.ts';
import { isPodActive, isPodAvailable, isPodReady, isPodTerminal, readySinceMs } from './pod-state.ts';

const withStatus = (status: PodStatus): Pod => ({ ...makePod([]), status });
const withReady = (status: string, lastTransitionTime?: string): Pod =>
  withStatus({ phase: 'Running', conditions: [{ type: 'Ready', status, lastTransitionTime }] });

it('a pod that succeeded or failed is terminal, and a deleted pod is not active', () => {
  const deleted = (pod: Pod): Pod => ({
    ...pod,
    metadata: { ...pod.metadata, deletionTimestamp: '2030-01-01T00:00:00Z' },
  });
  const rows: readonly [Pod, terminal: boolean, active: boolean][] = [
    [makePod([]), false, true],
    [withStatus({ phase: 'Running' }), false, true],
    [withStatus({ phase: 'Unknown' }), false, true],
    [withStatus({ phase: 'Succeeded' }), true, false],
    [withStatus({ phase: 'Failed' }), true, false],
    [deleted(withStatus({ phase: 'Running' })), false, false],
  ];
  for (const [pod, terminal, active] of rows)
    expect([isPodTerminal(pod), isPodActive(pod)]).toEqual([terminal, active]);
});

it('a pod is available once it has been ready for minReadySeconds', () => {
  const since = '2030-01-01T00:00:10Z';
  const sinceMs = Date.parse(since);
  const rows: readonly [Pod, minReadySeconds: number, nowMs: number, available: boolean][] = [
    [makePod([]), 0, sinceMs, false],
    [withReady('False', since), 0, sinceMs, false],
    [withReady('True', since), 0, sinceMs, true],
    [withReady('True', since), 5, sinceMs + 4999, false],
    [withReady('True', since), 5, sinceMs + 5000, true],
    [withReady('True'), 0, sinceMs, true],
    [withReady('True'), 5, sinceMs + 5000, false],
  ];
  for (const [pod, seconds, nowMs, available] of rows) expect(isPodAvailable(pod, seconds, nowMs)).toBe(available);
  expect(isPodReady(withReady('Unknown'))).toBe(false);
  expect(readySinceMs(withReady('True', since))).toBe(sinceMs);
  expect(readySinceMs(withReady('False', since))).toBeUndefined();
});
