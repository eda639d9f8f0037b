import type { Event } from '@trireme/schema/types/events/v1';
import { describe, expect, test } from 'vitest';
import { type Change, createFindings, rowOf, withChange } from '../../../test/findings.ts';
import { fromCoreEvent, toCoreEvent } from './convert.ts';
import { eventsEventKind } from './kind.ts';

const nowMs = Date.parse('2026-01-01T00:10:00Z');
const metadata = { name: 'x', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };

describe('events.k8s.io', () => {
  const event: Event = {
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata,
    eventTime: '2026-01-01T00:08:00.000000Z',
    regarding: { kind: 'Pod', namespace: 'default', name: 'web' },
    reason: 'Scheduled',
    action: 'Binding',
    note: 'Assigned',
    type: 'Normal',
    reportingController: 'scheduler',
    reportingInstance: 'scheduler-1',
  };

  test('converts to and from core/v1', () => {
    expect(fromCoreEvent(toCoreEvent(event))).toEqual(event);
    expect(toCoreEvent(event)).toMatchObject({
      apiVersion: 'v1',
      involvedObject: { name: 'web' },
      message: 'Assigned',
      reportingComponent: 'scheduler',
    });
    expect(rowOf(eventsEventKind, event, nowMs)).toMatchObject({ 'Last Seen': '2m', Object: 'pod/web' });
    expect(createFindings(eventsEventKind, event)).toEqual([]);
  });

  test.each<[Change, string]>([
    [['eventTime', undefined], 'eventTime: Required value'],
    [['type', 'Odd'], 'type: Invalid value: "": has invalid value: Odd'],
    [['reportingInstance', ''], 'reportingInstance: Required value'],
    [['series', { count: 2 }], 'series.lastObservedTime: Required value'],
    [['deprecatedCount', 2], 'count: Invalid value: "": needs to be unset'],
  ])('rejects %j', (change, message) => {
    expect(createFindings(eventsEventKind, withChange(event, change))).toEqual([message]);
  });
});
