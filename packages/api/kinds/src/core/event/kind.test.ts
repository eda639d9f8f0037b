import type { Event } from '@trireme/schema/types/core/v1';
import { describe, expect, test } from 'vitest';
import { type Change, createFindings, rowOf, selectableFieldsOf, withChanges } from '../../../test/findings.ts';
import { eventKind } from './kind.ts';

const nowMs = Date.parse('2026-01-01T00:10:00Z');
const metadata = { name: 'x', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };
describe('Event', () => {
  const event: Event = {
    apiVersion: 'v1',
    kind: 'Event',
    metadata,
    involvedObject: { kind: 'Pod', namespace: 'default', name: 'web', fieldPath: 'spec.containers{web}' },
    reason: 'Pulled',
    message: 'Pulled the image\n',
    type: 'Normal',
    source: { component: 'kubelet', host: 'node-1' },
    firstTimestamp: '2026-01-01T00:00:00Z',
    lastTimestamp: '2026-01-01T00:09:00Z',
    count: 3,
  };

  test.each<[readonly Change[], Readonly<Record<string, unknown>>]>([
    [
      [],
      {
        'Last Seen': '60s',
        Type: 'Normal',
        Reason: 'Pulled',
        Object: 'pod/web',
        Subobject: 'spec.containers{web}',
        Source: 'kubelet, node-1',
        Message: 'Pulled the image',
        'First Seen': '10m',
        Count: 3,
        Name: 'x',
      },
    ],
    [
      [
        ['firstTimestamp', undefined],
        ['lastTimestamp', undefined],
        ['count', undefined],
        ['eventTime', '2026-01-01T00:08:00.000000Z'],
        ['source', undefined],
        ['reportingComponent', 'scheduler'],
      ],
      { 'Last Seen': '2m', 'First Seen': '2m', Count: 1, Source: 'scheduler' },
    ],
    [[['series', { count: 7, lastObservedTime: '2026-01-01T00:09:30.000000Z' }]], { 'Last Seen': '30s', Count: 7 }],
    [
      [
        ['lastTimestamp', undefined],
        ['firstTimestamp', undefined],
      ],
      { 'Last Seen': '<unknown>' },
    ],
  ])('shows %j', (changes, cells) => {
    expect(rowOf(eventKind, withChanges(event, changes), nowMs)).toMatchObject(cells);
  });

  test('must be in the namespace of its object', () => {
    expect(createFindings(eventKind, event)).toEqual([]);
    expect(createFindings(eventKind, withChanges(event, [['involvedObject/namespace', 'other']]))).toEqual([
      'involvedObject.namespace: Invalid value: "other": does not match event.namespace',
    ]);
    expect(eventKind.nameRule).toBe('path-segment');
  });

  test('needs a reporter and an action if it has an eventTime', () => {
    const bare = withChanges(event, [
      ['eventTime', '2026-01-01T00:08:00.000000Z'],
      ['reason', undefined],
      ['reportingComponent', 'scheduler'],
    ]);
    expect(createFindings(eventKind, bare)).toEqual([
      'reportingInstance: Required value',
      'action: Required value',
      'reason: Required value',
    ]);
  });

  test('can be selected by its object', () => {
    expect(selectableFieldsOf(eventKind, event)).toMatchObject({
      'involvedObject.name': 'web',
      source: 'kubelet',
      type: 'Normal',
    });
  });
});
