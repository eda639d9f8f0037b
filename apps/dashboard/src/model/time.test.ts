import type { Change } from '@trireme/history-client/wire';
import { expect, it } from 'vitest';
import { summaryOf } from './changes.ts';
import { backupHealth, type ClusterStatus } from './control-plane.ts';
import { hourMs, minuteMs } from './format.ts';
import { lanesOf, thinOut } from './lanes.ts';
import { rangeOf, ticksOf } from './time-scale.ts';
import { latestOf, linePath } from './usage.ts';

const change = (revision: number, uid: string, rest: Partial<Change> = {}): Change =>
  ({
    revision,
    uid,
    name: uid,
    time: new Date(revision * 1000).toISOString(),
    type: 'updated',
    part: 'spec',
    ...rest,
  }) as Change;

it('keeps the moment inside the time bar', () => {
  const nowMs = 100 * hourMs + 1;
  for (let atMs = hourMs; atMs < nowMs; atMs += 7 * minuteMs) {
    const { sinceMs, untilMs } = rangeOf(hourMs, nowMs, atMs);
    expect([sinceMs <= atMs, atMs <= untilMs, untilMs - sinceMs]).toEqual([true, true, hourMs]);
  }
});

it('puts ticks at round times of the local day', () => {
  const ticks = ticksOf({ sinceMs: 0, untilMs: 3 * hourMs }, 4, 5.5 * hourMs);
  expect(ticks.map((ms) => ms / hourMs)).toEqual([0.5, 1.5, 2.5]);
});

it('puts each lane below its owner, and failures first', () => {
  const lanes = lanesOf([
    change(1, 'web'),
    change(2, 'web-1', { ownerUid: 'web', mark: 'failure' }),
    change(3, 'orphan', { ownerUid: 'gone' }),
    change(4, 'slice', { resource: 'endpointslices' }),
    change(5, 'db'),
  ]);
  expect(lanes.map(({ uid, depth }) => `${depth} ${uid}`)).toEqual(['0 web', '1 web-1', '0 db', '0 orphan']);
});

it('keeps the failure among changes that would cover each other', () => {
  const changes = [change(1, 'a'), change(2, 'a', { mark: 'failure' }), change(3, 'a'), change(20, 'a')];
  expect(thinOut(changes, 10_000).map(({ revision }) => revision)).toEqual([2, 20]);
});

it('sums up a change in short names', () => {
  const version = (image: string, memory: string) => ({
    spec: { template: { spec: { containers: [{ name: 'web', image, resources: { limits: { memory } } }] } } },
  });
  expect(
    summaryOf({ part: 'spec', before: version('host:5000/web:1', '1Gi'), after: version('host:5000/web:2', '1Mi') }),
  ).toEqual([
    { name: 'image', before: '1', after: '2' },
    { name: 'limits.memory', before: '1Gi', after: '1Mi' },
  ]);
});

it('never draws unknown usage as zero', () => {
  expect(linePath([1, null, 0, 2], 2, 30, 10)).toBe('M0.0 5.0h0M20.0 10.0h0L30.0 0.0');
  expect([latestOf([1, 2, null]), latestOf([1, null, null])]).toEqual([2, undefined]);
});

it.each([
  [undefined, undefined],
  [{ intervalMs: 0, lastMs: 0 }, 'Not scheduled'],
  [{ intervalMs: hourMs, lastMs: hourMs }, 'Saved 2h ago'],
])('says of the backups %j: %s', (backup, expected) => {
  const status = { members: [{ health: { backup } }], findings: [] } as unknown as ClusterStatus;
  expect(backupHealth(status, 3 * hourMs)?.word).toBe(expected);
});
