import type { Node } from '@trireme/schema/types/core/v1';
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
import { nodeKind } from './kind.ts';

const nowMs = Date.parse('2026-01-01T00:10:00Z');
describe('Node', () => {
  const node: Node = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name: 'node-1',
      creationTimestamp: '2026-01-01T00:00:00Z',
      labels: { 'node-role.kubernetes.io/control-plane': '', 'kubernetes.io/role': 'edge' },
    },
    spec: { podCIDR: '10.1.0.0/24' },
    status: {
      capacity: { cpu: '2', memory: '1024Mi' },
      conditions: [{ type: 'Ready', status: 'True' }],
      addresses: [{ type: 'InternalIP', address: '10.0.0.1' }],
    },
  };

  test('sets defaults', () => {
    expect(created(nodeKind, node)).toMatchObject({
      spec: { podCIDR: '10.1.0.0/24', podCIDRs: ['10.1.0.0/24'] },
      status: { capacity: { cpu: '2', memory: '1Gi' }, allocatable: { cpu: '2', memory: '1Gi' } },
    });
    expect(createFindings(nodeKind, node)).toEqual([]);
  });

  test.each<[Change, Readonly<Record<string, string>>]>([
    [
      ['metadata/name', 'node-1'],
      {
        Status: 'Ready',
        Roles: 'control-plane,edge',
        'Internal-IP': '10.0.0.1',
        'External-IP': '<none>',
        'OS-Image': '<unknown>',
      },
    ],
    [['spec/unschedulable', true], { Status: 'Ready,SchedulingDisabled' }],
    [['status/conditions', []], { Status: 'Unknown' }],
    [['status/conditions', [{ type: 'Ready', status: 'Unknown' }]], { Status: 'NotReady' }],
    [['metadata/labels', {}], { Roles: '<none>' }],
  ])('shows %j', (change, cells) => {
    expect(rowOf(nodeKind, withChange(node, change), nowMs)).toMatchObject(cells);
  });

  test.each<[Change, ...string[]]>([
    [
      ['spec/taints', [{ key: 'a', effect: 'Never' }]],
      'metadata.taints[0].effect: Unsupported value: "Never": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"',
    ],
    [
      [
        'spec/taints',
        [
          { key: 'a', effect: 'NoSchedule' },
          { key: 'a', effect: 'NoSchedule', value: 'b' },
        ],
      ],
      'metadata.taints[1]: Duplicate value: {"Key":"a","Value":"b","Effect":"NoSchedule","TimeAdded":null}: taints must be unique by key and effect pair',
    ],
    [
      ['spec/podCIDR', '10.0.0.0/33'],
      'spec.podCIDRs[0]: Invalid value: "10.0.0.0/33": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)',
    ],
    [
      ['status/capacity', { cpu: '-1' }],
      'status.capacity.cpu: Invalid value: "-1": must be greater than or equal to 0',
      'status.allocatable.cpu: Invalid value: "-1": must be greater than or equal to 0',
    ],
  ])('rejects %j', (change, ...messages) => {
    expect(createFindings(nodeKind, withChange(node, change))).toEqual(messages);
  });

  test('does not change its pod CIDR', () => {
    const moved = withChanges(node, [['spec/podCIDR', '10.2.0.0/24']]);
    expect(updateFindings(nodeKind, moved, node)).toEqual([
      'spec.podCIDRs: Forbidden: node updates may not change podCIDR except from "" to valid',
    ]);
  });
});
