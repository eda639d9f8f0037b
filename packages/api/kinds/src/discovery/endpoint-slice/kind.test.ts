import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { describe, expect, test } from 'vitest';
import {
  type Change,
  created,
  createFindings,
  rowOf,
  updateFindings,
  withChange,
  withChanges,
} from '../../../test/findings.ts';
import { endpointSliceKind } from './kind.ts';

const nowMs = Date.parse('2026-01-01T00:10:00Z');
const metadata = { name: 'x', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };

describe('EndpointSlice', () => {
  const slice: EndpointSlice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata,
    addressType: 'IPv4',
    endpoints: [{ addresses: ['10.0.0.1'] }],
    ports: [{ port: 80 }],
  };

  test('accepts a valid object, sets defaults and shows its columns', () => {
    expect(createFindings(endpointSliceKind, slice)).toEqual([]);
    expect(created(endpointSliceKind, slice).ports).toEqual([{ port: 80, name: '', protocol: 'TCP' }]);
    expect(rowOf(endpointSliceKind, slice, nowMs)).toMatchObject({
      AddressType: 'IPv4',
      Ports: '80',
      Endpoints: '10.0.0.1',
    });
    const empty = withChanges(slice, [
      ['endpoints', []],
      ['ports', []],
    ]);
    expect(rowOf(endpointSliceKind, empty, nowMs)).toMatchObject({ Ports: '<unset>', Endpoints: '<unset>' });
  });

  test.each<[Change, ...string[]]>([
    [['addressType', ''], 'addressType: Required value'],
    [['addressType', 'MAC'], 'addressType: Unsupported value: "MAC": supported values: "FQDN", "IPv4", "IPv6"'],
    [['endpoints/0/addresses', []], 'endpoints[0].addresses: Required value: must contain at least 1 address'],
    [
      ['endpoints/0/addresses', ['fd00::1']],
      'endpoints[0].addresses: Invalid value: "fd00::1": must be an IPv4 address',
    ],
    [['ports', [{ port: 1 }, { port: 2 }]], 'ports[1].name: Duplicate value: ""'],
    [
      ['endpoints/0/hints', { forZones: [{ name: 'a' }, { name: 'a' }] }],
      'endpoints[0].hints.forZones[1].name: Duplicate value: "a"',
    ],
  ])('rejects %j', (change, ...messages) => {
    expect(createFindings(endpointSliceKind, withChange(slice, change))).toEqual(messages);
  });

  test.each(['endpoints/0/nodeName', 'endpoints/0/hostname', 'ports/0/appProtocol'])('rejects an empty %s', (place) => {
    const findings = createFindings(endpointSliceKind, withChange(slice, [place, '']));
    expect(findings[0]).toContain('Invalid value: ""');
  });

  test('does not change its address type', () => {
    const changed = withChanges(slice, [
      ['addressType', 'FQDN'],
      ['endpoints', []],
    ]);
    expect(updateFindings(endpointSliceKind, changed, slice)).toEqual([
      'addressType: Invalid value: "FQDN": field is immutable',
    ]);
  });
});
