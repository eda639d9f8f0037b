import { utf8 } from '@trireme/base';
import { expect, it } from 'vitest';
import { describeChange } from './describe-change.ts';

const json = (rest: object, metadata: object = {}) =>
  utf8(JSON.stringify({ kind: 'K', apiVersion: 'g/v1', metadata: { name: 'a', ...metadata, uid: 'u' }, ...rest }));
const condition = (type: string, status: string, lastHeartbeatTime = '1') => ({
  status: { conditions: [{ type, status, lastHeartbeatTime }] },
});
const container = (fields: object) => ({ status: { containerStatuses: [{ name: 'c', ...fields }] } });
const exit = (finishedAt: string, exitCode = 1) => ({ terminated: { exitCode, finishedAt } });
const waits = (reason: string) => container({ state: { waiting: { reason } } });

it.each<[string, string, object, object, string | object]>([
  ['a shorter number', 'g/things', { spec: 12 }, { spec: 1 }, { part: 'spec' }],
  ['a long text', 'g/things', { spec: `${'a'.repeat(200)}bc` }, { spec: 'a'.repeat(202) }, { part: 'spec' }],
  ['a removed field', 'core/configmaps', { data: { a: '' } }, {}, { part: 'spec' }],
  [
    'text that looks like JSON',
    'core/configmaps',
    { data: { a: '\\"},"status":{' } },
    { data: { a: '\\"},"status":[' } },
    { part: 'spec' },
  ],
  [
    'another order',
    'g/things',
    { spec: { a: 1, b: 2 }, status: 1 },
    { status: 2, spec: { b: 2, a: 1 } },
    { part: 'status' },
  ],
  [
    'a field before an equal one',
    'g/things',
    { spec: 1, status: 'equal' },
    { spec: 2, status: 'equal' },
    { part: 'spec' },
  ],
  ['a new field before an equal one', 'g/things', { b: 'equal' }, { a: 1, b: 'equal' }, { part: 'spec' }],
  [
    'an equal end within a field',
    'g/things',
    { status: { a: 1, b: 'equal' } },
    { status: { a: 2, b: 'equal' } },
    { part: 'status' },
  ],
  ['a name that ends alike', 'g/things', { 'a,"status': 'equal' }, { status: 'equal' }, { part: 'spec' }],
  ['nothing', 'core/secrets', { data: { a: 'b' } }, { data: { a: 'b' } }, 'same'],
  ['a heartbeat', 'core/nodes', condition('Ready', 'True'), condition('Ready', 'True', '2'), 'heartbeat'],
  ['a lost node', 'core/nodes', condition('Ready', 'True'), condition('Ready', 'Unknown', '2'), { mark: 'failure' }],
  ['a node that is back', 'core/nodes', condition('Ready', 'False'), condition('Ready', 'True'), { mark: '' }],
  ['a failed Job', 'batch/jobs', {}, condition('Failed', 'True'), { mark: 'failure' }],
  [
    'scaling',
    'apps/deployments',
    { spec: { replicas: 1, template: {} } },
    { spec: { replicas: 2, template: {} } },
    { mark: '' },
  ],
  [
    'a new template',
    'apps/deployments',
    { spec: { template: { a: 1 } } },
    { spec: { template: { a: 2 } } },
    { mark: 'rollout' },
  ],
  ['a crash', 'core/pods', container({}), container({ state: exit('1') }), { part: 'status', mark: 'failure' }],
  ['the same crash', 'core/pods', container({ state: exit('1') }), container({ lastState: exit('1') }), { mark: '' }],
  [
    'the next crash',
    'core/pods',
    container({ lastState: exit('1') }),
    container({ lastState: exit('2') }),
    { mark: 'failure' },
  ],
  ['a success', 'core/pods', container({}), container({ state: exit('1', 0) }), { mark: '' }],
  ['a missing image', 'core/pods', waits('ContainerCreating'), waits('ErrImagePull'), { mark: 'failure' }],
  ['the same missing image', 'core/pods', waits('ErrImagePull'), waits('ImagePullBackOff'), { mark: '' }],
])('describes %s', (_, resource, before, after, expected) => {
  const described = describeChange(resource, json(before), json(after, { managedFields: [{ time: 'later' }] }));
  expect({ described }).toMatchObject({ described: expected });
});

it('finds the uid and the controller among fields of the same name', () => {
  const metadata = { labels: { uid: 'label' }, ownerReferences: [{ uid: 'first' }, { uid: 'boss', controller: true }] };
  expect(describeChange('g/things', json({}), json({}, metadata))).toEqual({
    part: 'metadata',
    mark: '',
    apiVersion: 'g/v1',
    kind: 'K',
    uid: 'u',
    ownerUid: 'boss',
  });
});

it('finds kind and apiVersion after the metadata', () => {
  const value = utf8('{"metadata":{"uid":"u"},"spec":{},"apiVersion":"v1","kind":"K"}');
  expect(describeChange('g/things', undefined, value)).toMatchObject({ kind: 'K', apiVersion: 'v1', uid: 'u' });
});

it.each(['', '{', '{"metadata":{"a', '10.0.0.1', '{"a":1}'])('takes %j for no object', (text) => {
  expect(describeChange('g/things', undefined, utf8(text))).toBe('foreign');
});
