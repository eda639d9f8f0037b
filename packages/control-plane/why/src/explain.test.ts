import type { ApiObject } from '@trireme/schema';
import {
  apiservices,
  cronjobs,
  events,
  namespaces,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
} from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { explain } from './explain.ts';
import { type Finding, firstCauses, named } from './finding.ts';

// States that a cluster in one process does not reach. The tests of @trireme/cluster provoke all others.

function causesOf(subject: ApiObject, others: readonly ApiObject[], nowMs = 0): readonly Finding[] {
  const reading = explain(subject, { nowMs });
  let step = reading.next();
  while (!step.done) {
    const read = step.value;
    const ofKind = (): readonly ApiObject[] => others.filter(({ kind }) => 'ref' in read && kind === read.ref.kind);
    step = reading.next(read.type === 'list' ? ofKind() : read.type === 'get' ? ofKind()[0] : undefined);
  }
  return firstCauses(step.value);
}

const withStatus = (object: ApiObject, status: unknown, spec: object = {}) => ({ ...object, spec, status });
const conditions = (status: string, ...types: string[]) => ({
  conditions: types.map((type) => ({ type, status, message: 'reported' })),
});
const widget = { apiVersion: 'example.com/v1', kind: 'Pod', metadata: { name: 'web' } };
const ending = { ...named(namespaces, 'shop'), metadata: { name: 'shop', deletionTimestamp: '2026-01-01T00:00:00Z' } };
const claim = withStatus(named(persistentvolumeclaims, 'data', 'shop'), { phase: 'Bound' }, { volumeName: 'v' });
const volumeWith = (reason: string): ApiObject => ({
  ...withStatus(named(persistentvolumes, 'v'), { phase: 'Bound' }),
  metadata: {
    name: 'v',
    annotations: { 'trireme.dev/volume-report': JSON.stringify({ reason, message: '', remedy: '' }) },
  },
});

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
  [
    'SandboxFailed',
    withStatus(named(pods, 'a'), { phase: 'Pending' }, { nodeName: 'a', containers: [] }),
    { ...named(events, 'a'), reason: 'FailedCreatePodContainer' } as ApiObject,
  ],
  [
    'DataMissing',
    withStatus(
      named(pods, 'a'),
      { phase: 'Pending' },
      { nodeName: 'a', containers: [], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] },
    ),
    { ...named(events, 'a'), reason: 'FailedMount' } as ApiObject,
    claim,
    volumeWith('Missing'),
  ],
  ['DataRestored', claim, volumeWith('Restored')],
  ['DataReplaced', volumeWith('Replaced')],
  ['ConditionUnmet', withStatus(widget, conditions('False', 'Ready'))],
  ['Exists', withStatus(widget, { conditions: [null, 'Ready'] })],
  ['Exists', withStatus(widget, 'fine')],
])('finds %s', (reason, subject, ...others) => {
  expect(causesOf(subject, others).map((cause) => cause.reason)).toEqual([reason]);
});

it.each([
  ['01:05', undefined, 'run of', 'Check that the controllers'],
  ['02:05', undefined, 'runs since', 'Check that the controllers'],
  ['02:05', 600, 'runs since', 'Check that the controllers'],
  ['02:05', 60, 'runs since', 'Raise startingDeadlineSeconds'],
])('explains an hourly CronJob at %s with the deadline %s', (now, startingDeadlineSeconds, runs, next) => {
  const spec = { schedule: '0 * * * *', startingDeadlineSeconds };
  const cronJob = withStatus(named(cronjobs, 'a'), { lastScheduleTime: '2026-01-01T00:00:00Z' }, spec);
  expect(causesOf(cronJob, [], Date.parse(`2026-01-01T${now}:00Z`))).toMatchObject([
    {
      reason: 'RunMissed',
      message: `has missed its ${runs} 2026-01-01T01:00:00Z`,
      next: expect.stringContaining(next),
    },
  ]);
});
