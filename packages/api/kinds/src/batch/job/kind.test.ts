import { fieldErrorMessage } from '@trireme/api-machinery';
import type { Job, JobStatus } from '@trireme/schema/types/batch/v1';
import { describe, expect, test } from 'vitest';
import {
  type Change,
  created,
  createFindings,
  rowOf,
  selectableFieldsOf,
  updateFindings,
  withChange,
  withChanges,
} from '../../../test/findings.ts';
import { jobKind } from './kind.ts';

const metadata = { name: 'pi', namespace: 'default', uid: 'u1', creationTimestamp: '2026-01-01T00:00:00Z' };
const job: Job = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata,
  spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'pi', image: 'perl:5' }] } } },
};
const indexed = withChanges(job, [
  ['spec/completionMode', 'Indexed'],
  ['spec/completions', 5],
  ['spec/parallelism', 5],
]);
const generated = {
  'batch.kubernetes.io/controller-uid': 'u1',
  'batch.kubernetes.io/job-name': 'pi',
  'controller-uid': 'u1',
  'job-name': 'pi',
};
const maxInt32 = 2 ** 31 - 1;

describe('Job', () => {
  test('sets defaults, a selector and labels', () => {
    const { metadata, spec, status } = created(jobKind, job);
    expect({ ...spec, template: undefined }).toEqual({
      backoffLimit: 6,
      completionMode: 'NonIndexed',
      completions: 1,
      manualSelector: false,
      parallelism: 1,
      podReplacementPolicy: 'TerminatingOrFailed',
      selector: { matchLabels: { 'batch.kubernetes.io/controller-uid': 'u1' } },
      suspend: false,
    });
    expect([metadata.labels, spec.template.metadata?.labels]).toEqual([generated, generated]);
    expect(status).toEqual({});
    expect(createFindings(jobKind, job)).toEqual([]);
  });

  test.each<[Change, Partial<Job['spec']>]>([
    [['spec/parallelism', 3], { parallelism: 3, completions: undefined }],
    [['spec/completions', 3], { parallelism: 1, completions: 3 }],
    [['spec/backoffLimitPerIndex', 1], { backoffLimit: maxInt32 }],
    [['spec/podFailurePolicy', { rules: [] }], { podReplacementPolicy: 'Failed' }],
  ])('with %j the other defaults fit', (change, expected) => {
    expect(created(jobKind, withChange(job, change)).spec).toMatchObject(
      Object.fromEntries(Object.entries(expected).filter(([, value]) => value !== undefined)),
    );
    if ('completions' in expected) {
      expect(created(jobKind, withChange(job, change)).spec.completions).toBe(expected.completions);
    }
  });

  test('keeps the selector and the labels of a user', () => {
    const manual = withChanges(job, [
      ['spec/manualSelector', true],
      ['spec/selector', { matchLabels: { app: 'pi' } }],
      ['spec/template/metadata', { labels: { app: 'pi' } }],
    ]);
    expect(created(jobKind, manual)).toMatchObject({
      metadata: { labels: { app: 'pi' } },
      spec: { selector: { matchLabels: { app: 'pi' } }, template: { metadata: { labels: { app: 'pi' } } } },
    });
    expect(createFindings(jobKind, manual)).toEqual([]);
    const labelled = withChanges(job, [['metadata/labels', { own: 'a' }]]);
    expect(created(jobKind, labelled).metadata.labels).toEqual({ own: 'a' });
  });

  const policy = (rule: object): Change => ['spec/podFailurePolicy', { rules: [rule] }];
  const success = (rule: object): Change => ['spec/successPolicy', { rules: [rule] }];

  test.each<[Change, ...string[]]>([
    [
      ['spec/template/spec/restartPolicy', undefined],
      'spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"',
    ],
    [['spec/parallelism', -1], 'spec.parallelism: Invalid value: -1: must be greater than or equal to 0'],
    [
      ['spec/managedBy', 'me'],
      'spec.managedBy: Invalid value: "me": must be a domain-prefixed path (such as "acme.io/foo")',
    ],
    [['spec/backoffLimitPerIndex', 1], 'spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode'],
    [
      ['spec/maxFailedIndexes', 1],
      'spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified',
      'spec.maxFailedIndexes: Invalid value: 1: requires indexed completion mode',
    ],
    [
      ['spec/selector', { matchLabels: { a: 'b' } }],
      'spec.selector: Invalid value: {"matchLabels":{"batch.kubernetes.io/controller-uid":"u1","a":"b"}}: `selector` not auto-generated',
      expect.stringContaining('`selector` does not match template `labels`'),
    ],
    [
      ['spec/template/metadata', { labels: { 'job-name': 'other' } }],
      expect.stringMatching(/^spec.template.metadata.labels\[job-name\]: Invalid value: .*: must be 'pi'$/),
    ],
    [
      policy({ action: 'FailJob' }),
      'spec.podFailurePolicy.rules[0]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required',
    ],
    [
      policy({ action: 'FailJob', onExitCodes: { containerName: 'x', operator: 'In', values: [3, 0, 3] } }),
      'spec.podFailurePolicy.rules[0].onExitCodes.containerName: Invalid value: "x": must be one of the container or initContainer names in the pod template',
      'spec.podFailurePolicy.rules[0].onExitCodes.values[1]: Invalid value: 0: must not be 0 for the In operator',
      'spec.podFailurePolicy.rules[0].onExitCodes.values[2]: Duplicate value: 3',
      'spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: [3,0,3]: must be ordered',
    ],
    [
      policy({ action: '', onPodConditions: [{ type: 'DisruptionTarget', status: 'Maybe' }] }),
      'spec.podFailurePolicy.rules[0].action: Required value: valid values: ["Count" "FailIndex" "FailJob" "Ignore"]',
      'spec.podFailurePolicy.rules[0].onPodConditions[0].status: Unsupported value: "Maybe": supported values: "False", "True", "Unknown"',
    ],
    [
      success({ succeededCount: 1 }),
      'spec.successPolicy: Invalid value: {"rules":[{"succeededCount":1}]}: requires indexed completion mode',
    ],
  ])('rejects %j', (change, ...messages) => {
    expect(createFindings(jobKind, withChange(job, change))).toEqual(messages);
  });

  test.each<[Change, ...string[]]>([
    [success({ succeededIndexes: '0,2-3', succeededCount: 3 })],
    [['spec/completions', undefined], 'spec.completions: Required value: when completion mode is Indexed'],
    [
      success({}),
      'spec.successPolicy.rules[0]: Required value: at least one of succeededCount or succeededIndexes must be specified',
    ],
    [
      success({ succeededIndexes: '3-2' }),
      'spec.successPolicy.rules[0].succeededIndexes: Invalid value: "3-2": error parsing succeededIndexes: non-increasing order, previous: 3, current: 2',
    ],
    [
      success({ succeededIndexes: '1-7' }),
      'spec.successPolicy.rules[0].succeededIndexes: Invalid value: "1-7": error parsing succeededIndexes: too large index: "7"',
    ],
    [
      success({ succeededIndexes: '1', succeededCount: 2 }),
      'spec.successPolicy.rules[0].succeededCount: Invalid value: 2: must be less than or equal to 1 (the number of indexes in the specified succeededIndexes field)',
    ],
    [
      ['metadata/name', 'a.b'],
      'metadata.name: Invalid value: "a.b": will not able to create pod with invalid DNS label: a.b-4',
    ],
  ])('checks an indexed job with %j', (change, ...messages) => {
    expect(createFindings(jobKind, withChange(indexed, change))).toEqual(messages);
  });

  test('an update may change little', () => {
    const changes: readonly Change[] = [
      ['spec/parallelism', 2],
      ['spec/completions', 4],
      ['spec/completionMode', 'NonIndexed'],
      ['spec/template/spec/containers/0/image', 'perl:6'],
    ];
    const old = created(jobKind, job);
    expect(updateFindings(jobKind, withChanges(old, changes), old)).toEqual([
      'spec.completions: Invalid value: 4: field is immutable',
      expect.stringMatching(/^spec.template: Invalid value: .*: field is immutable$/),
    ]);
    const scaled = withChanges(created(jobKind, indexed), [['spec/completions', 7]]);
    expect(updateFindings(jobKind, scaled, indexed)).toEqual([
      'spec.completions: Invalid value: 7: can only be modified in tandem with spec.parallelism',
    ]);
  });

  test('a suspended job without pods may get other nodes and resources', () => {
    const suspended = withChanges(created(jobKind, job), [
      ['spec/suspend', true],
      ['status/conditions', [{ type: 'Suspended', status: 'True' }]],
    ]);
    const moved = withChanges(suspended, [
      ['spec/template/spec/nodeSelector', { zone: 'a' }],
      ['spec/template/spec/containers/0/resources', { requests: { cpu: '1' } }],
    ]);
    const findings = (next: Job, old: Job): readonly string[] =>
      jobKind.validateUpdate(next, old).map(fieldErrorMessage);
    expect(findings(moved, suspended)).toEqual([]);
    expect(findings(moved, withChange(suspended, ['status', {}]))).toEqual([]);
    expect(findings(moved, withChange(suspended, ['status', { startTime }]))).toHaveLength(1);
    expect(findings(withChange(moved, ['spec/template/spec/containers/0/image', 'x']), suspended)).toEqual([
      expect.stringMatching(/^spec.template.spec: .*: field is immutable$/),
    ]);
  });

  const startTime = '2026-01-01T00:00:00Z';
  const completionTime = '2026-01-01T00:01:00Z';
  const conditions = (...types: readonly string[]) => types.map((type) => ({ type, status: 'True' }));

  test.each<[string, JobStatus, JobStatus, ...string[]]>([
    [
      'a completed job',
      { startTime, active: 1 },
      { startTime, completionTime, succeeded: 1, conditions: conditions('SuccessCriteriaMet', 'Complete') },
    ],
    [
      'a completed job with pods and without times',
      {},
      { active: 1, conditions: conditions('Complete') },
      'status.completionTime: Required value: completionTime is required for Complete jobs',
      'status.active: Invalid value: 1: active>0 is invalid for finished job',
      'status.startTime: Required value: startTime is required for finished job',
      'status.conditions: Invalid value: cannot set Complete=True condition without the SuccessCriteriaMet=true condition',
    ],
    [
      'a failed job that runs again',
      { startTime, failed: 2, conditions: conditions('FailureTarget', 'Failed') },
      { startTime, failed: 1 },
      'status.conditions: Invalid value: cannot disable the terminal Failed=True condition',
      'status.conditions: Invalid value: cannot disable the terminal FailureTarget=True condition',
      'status.failed: Invalid value: 1: cannot decrease the failed counter',
    ],
    [
      'another start',
      { startTime },
      { startTime: completionTime },
      'status.startTime: Invalid value: "2026-01-01T00:01:00Z": field is immutable for unsuspended job once set',
    ],
    [
      'indexes of a job without indexes',
      {},
      { completedIndexes: '0', failedIndexes: '0' },
      'status.completedIndexes: Invalid value: "0": cannot set non-empty completedIndexes when non-indexed completion mode',
      'status.failedIndexes: Invalid value: "0": cannot set non-null failedIndexes when backoffLimitPerIndex is null',
      'status.failedIndexes: Invalid value: "0": failedIndexes and completedIndexes overlap at index: 0',
    ],
    [
      'more ready than active pods',
      {},
      { ready: 1 },
      'status.ready: Invalid value: 1: cannot set more ready pods than active',
    ],
  ])('checks the status of %s', (_, old, status, ...messages) => {
    const stored = created(jobKind, job);
    const findings = jobKind.validateStatusUpdate?.({ ...stored, status }, { ...stored, status: old });
    expect(findings?.map(fieldErrorMessage)).toEqual(messages);
  });

  test.each<[JobStatus, string, string, string]>([
    [{}, 'Running', '0/1', ''],
    [{ startTime }, 'Running', '0/1', '3m'],
    [{ startTime, completionTime, succeeded: 1, conditions: conditions('Complete') }, 'Complete', '1/1', '60s'],
    [{ conditions: conditions('Suspended') }, 'Suspended', '0/1', ''],
  ])('columns with %j', (status, text, completions, duration) => {
    const row = rowOf(jobKind, { ...created(jobKind, job), status }, Date.parse('2026-01-01T00:03:00Z'));
    expect(row).toMatchObject({ Status: text, Completions: completions, Duration: duration, Containers: 'pi' });
  });

  test('selectable fields and warnings', () => {
    expect(selectableFieldsOf(jobKind, { ...job, status: { succeeded: 2 } })).toEqual({ 'status.successful': '2' });
    const many = withChanges(indexed, [
      ['spec/completions', 100_001],
      ['spec/parallelism', 10_001],
    ]);
    expect(jobKind.warnings?.(many, undefined)).toEqual([expect.stringMatching(/^spec: In Indexed Jobs with/)]);
  });
});
