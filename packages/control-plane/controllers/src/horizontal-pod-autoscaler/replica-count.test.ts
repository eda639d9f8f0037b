import type { Pod } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import type { PodValues } from './pod-groups.ts';
import { countForAverage, countForShare, countForTotal, countForUtilization } from './replica-count.ts';

const nowMs = Date.parse('2026-01-01T01:00:00Z');
const time = (ageSeconds: number): string => new Date(nowMs - ageSeconds * 1000).toISOString();
const tolerance = { up: 0.1, down: 0.1 };

type State = 'ready' | 'unready' | 'starting' | 'pending' | 'failed' | 'succeeded' | 'deleted' | 'unmeasured';

function podOf(name: string, state: State): Pod {
  const isYoung = state === 'starting';
  const isReady = state !== 'unready' && state !== 'starting';
  const phase =
    ({ pending: 'Pending', failed: 'Failed', succeeded: 'Succeeded' } as const)[state as 'pending'] ?? 'Running';
  const condition = {
    type: 'Ready',
    status: isReady ? 'True' : 'False',
    lastTransitionTime: time(isYoung ? 60 : 3590),
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, ...(state === 'deleted' && { deletionTimestamp: time(1) }) },
    spec: { containers: [] },
    status: { phase, startTime: time(isYoung ? 60 : 3600), conditions: [condition] },
  };
}

/** Pods such as 'ready 500' with their usage in thousandths, and their values. */
function given(states: readonly string[]): { readonly pods: readonly Pod[]; readonly values: PodValues } {
  const parsed = states.map((text, at) => {
    const [state, milli] = text.split(' ');
    return { name: `p${at}`, state: state as State, milli: milli === undefined ? undefined : Number(milli) };
  });
  return {
    pods: parsed.map(({ name, state }) => podOf(name, state)),
    values: new Map(
      parsed.flatMap(({ name, milli }) =>
        milli === undefined ? [] : [[name, { milli, measuredAtMs: nowMs - 5000, windowMs: 20_000 }] as const],
      ),
    ),
  };
}

it.each<[string, readonly string[], number, number]>([
  ['grows with the usage', ['ready 600', 'ready 400'], 25, 4],
  ['shrinks with the usage', ['ready 100', 'ready 100', 'ready 100', 'ready 100'], 50, 1],
  ['stays within the tolerance', ['ready 545', 'ready 545'], 50, 2],
  ['counts pods without a value as idle when it grows', ['ready 1000', 'ready 1000', 'unmeasured'], 50, 4],
  ['counts pods without a value as busy when it shrinks', ['ready 100', 'ready 100', 'unmeasured'], 50, 3],
  ['does not turn around because of pods without a value', ['ready 600', 'unmeasured'], 50, 2],
  ['ignores the usage of pods that start', ['ready 500', 'starting 1000'], 50, 2],
  ['counts starting pods as idle when it grows', ['ready 1000', 'starting 1000'], 30, 4],
  ['counts pending pods as idle when it grows', ['ready 1000', 'pending'], 30, 4],
  ['ignores pods that have succeeded', ['ready 100', 'ready 100', 'succeeded'], 50, 1],
  ['ignores failed and deleted pods', ['ready 1000', 'failed', 'deleted 1000'], 50, 2],
  ['ignores the usage of pods that have never been ready', ['ready 500', 'unready 5'], 50, 2],
])('utilization: %s', (_, states, targetPercent, replicas) => {
  const { pods, values } = given(states);
  const requests = new Map(pods.map(({ metadata }) => [metadata.name ?? '', 1000]));
  const context = { pods, currentReplicas: states.length, tolerance, nowMs };
  expect(countForUtilization(values, requests, targetPercent, true, context).replicas).toBe(replicas);
});

it.each<[string, readonly string[], string]>([
  ['no pods', [], 'no pods returned by selector while calculating replica count'],
  ['no measured pod', ['pending'], 'did not receive metrics for targeted pods (pods might be unready)'],
])('refuses %s', (_, states, message) => {
  const { pods, values } = given(states);
  const context = { pods, currentReplicas: 1, tolerance, nowMs };
  expect(() => countForAverage(values, 100, true, context)).toThrow(message);
});

it('brings an average to its target, and reports it', () => {
  const { pods, values } = given(['ready 30000', 'ready 50000', 'ready 10000']);
  const context = { pods, currentReplicas: 3, tolerance, nowMs };
  expect(countForAverage(values, 15_000, false, context)).toEqual({ milli: 30_000, replicas: 6 });
});

it('uses the tolerance of each direction', () => {
  const { pods, values } = given(['ready 120', 'ready 120']);
  const at = (up: number): number =>
    countForAverage(values, 100, false, { pods, currentReplicas: 2, tolerance: { up, down: 0 }, nowMs }).replicas;
  expect([at(0.1), at(0.3)]).toEqual([3, 2]);
});

it.each([
  ['starts a workload without pods', 0, 2500, 3],
  ['can end at no pods', 2, 0, 0],
  ['multiplies ready pods', 2, 3000, 6],
  ['stays within the tolerance', 2, 1050, 2],
])('total: %s', (_, currentReplicas, milli, replicas) => {
  const { pods } = given(Array.from({ length: currentReplicas }, () => 'ready'));
  const context = { pods, currentReplicas, tolerance, nowMs };
  expect(countForTotal(milli, 1000, context)).toEqual({ milli, replicas });
});

it.each([
  [10_000, 2, { milli: 5000, replicas: 10 }],
  [2100, 2, { milli: 1050, replicas: 2 }],
  [3000, 0, { milli: 0, replicas: 3 }],
])('shares %d among %d pods', (milli, statusReplicas, expected) => {
  expect(countForShare(milli, 1000, statusReplicas, tolerance)).toEqual(expected);
});
