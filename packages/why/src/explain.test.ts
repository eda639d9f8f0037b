import type { ApiObject } from '@trireme/schema';
import { apiservices, namespaces, nodes, pods } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { explain } from './explain.ts';
import { firstCauses, named } from './finding.ts';

// States that a cluster in one process does not reach. The tests of @trireme/cluster provoke all others.

function firstReasons(subject: ApiObject, others: readonly ApiObject[]): readonly string[] {
  const reading = explain(subject, { nowMs: 0 });
  let step = reading.next();
  while (!step.done) {
    const read = step.value;
    step = reading.next(read.type === 'list' ? others.filter(({ kind }) => kind === read.ref.kind) : undefined);
  }
  return firstCauses(step.value).map(({ reason }) => reason);
}

const withStatus = (object: ApiObject, status: unknown, spec: object = {}) => ({ ...object, spec, status });
const conditions = (status: string, ...types: string[]) => ({
  conditions: types.map((type) => ({ type, status, message: 'reported' })),
});
const widget = { apiVersion: 'example.com/v1', kind: 'Pod', metadata: { name: 'web' } };
const ending = { ...named(namespaces, 'shop'), metadata: { name: 'shop', deletionTimestamp: '2026-01-01T00:00:00Z' } };

it.each<[string, ApiObject, ...ApiObject[]]>([
  ['DiskPressure', withStatus(named(nodes, 'a'), conditions('True', 'Ready', 'DiskPressure'))],
  ['NodeNotReady', withStatus(named(nodes, 'a'), conditions('False', 'Ready'))],
  [
    'Evicted',
    withStatus(named(pods, 'a'), {
      phase: 'Failed',
      reason: 'Evicted',
      message: 'The node was low on resource: memory.',
    }),
  ],
  [
    'StorageLimitExceeded',
    withStatus(named(pods, 'a'), {
      phase: 'Failed',
      reason: 'Evicted',
      message: 'Usage of EmptyDir volume "a" exceeds the limit "1Mi".',
    }),
  ],
  [
    'ApiUnavailable',
    withStatus(ending, conditions('True', 'NamespaceDeletionDiscoveryFailure'), { finalizers: ['kubernetes'] }),
    withStatus(named(apiservices, 'a'), conditions('False', 'Available')),
    withStatus(named(apiservices, 'b'), conditions('True', 'Available')),
  ],
  ['ConditionUnmet', withStatus(widget, conditions('False', 'Ready'))],
  ['Exists', withStatus(widget, { conditions: [null, 'Ready'] })],
  ['Exists', withStatus(widget, 'fine')],
])('finds %s', (reason, subject, ...others) => {
  expect(firstReasons(subject, others)).toEqual([reason]);
});
