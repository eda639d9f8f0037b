import type { ClusterRoleBinding, RoleBinding } from '@trireme/schema/types/rbac/v1';
import { describe, expect, test } from 'vitest';
import {
  type Change,
  created,
  createFindings,
  rowOf,
  updateFindings,
  withChange,
  withChanges,
} from '../../test/findings.ts';
import { clusterRoleBindingKind } from './cluster-role-binding/kind.ts';
import { roleBindingKind } from './role-binding/kind.ts';

const nowMs = Date.parse('2026-01-01T00:10:00Z');
const metadata = { name: 'x', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };
const rbac = 'rbac.authorization.k8s.io';

describe('role bindings', () => {
  const binding: RoleBinding = {
    apiVersion: `${rbac}/v1`,
    kind: 'RoleBinding',
    metadata,
    roleRef: { kind: 'Role', name: 'reader' },
    subjects: [
      { kind: 'User', name: 'ann' },
      { kind: 'Group', name: 'devs' },
      { kind: 'ServiceAccount', name: 'robot', namespace: 'default' },
    ],
  };
  const clusterBinding: ClusterRoleBinding = {
    ...binding,
    kind: 'ClusterRoleBinding',
    roleRef: { kind: 'ClusterRole', name: 'reader' },
  };

  test('accept valid objects, set defaults and show their columns', () => {
    expect(createFindings(roleBindingKind, binding)).toEqual([]);
    expect(createFindings(clusterRoleBindingKind, clusterBinding)).toEqual([]);
    const stored = created(roleBindingKind, binding);
    expect(stored.roleRef.apiGroup).toBe(rbac);
    expect(stored.subjects?.map(({ apiGroup }) => apiGroup)).toEqual([rbac, rbac, undefined]);
    expect(rowOf(roleBindingKind, stored, nowMs)).toEqual({
      Name: 'x',
      Role: 'Role/reader',
      Age: '10m',
      Users: 'ann',
      Groups: 'devs',
      ServiceAccounts: 'default/robot',
    });
  });

  test.each<[Change, string]>([
    [['roleRef/kind', 'Pod'], 'roleRef.kind: Unsupported value: "Pod": supported values: "Role", "ClusterRole"'],
    [['roleRef/name', ''], 'roleRef.name: Required value'],
    [
      ['subjects/0/kind', 'Robot'],
      'subjects[0].kind: Unsupported value: "Robot": supported values: "ServiceAccount", "User", "Group"',
    ],
    [['subjects/2/apiGroup', 'x'], 'subjects[2].apiGroup: Unsupported value: "x": supported values: ""'],
  ])('rejects %j', (change, message) => {
    expect(createFindings(roleBindingKind, withChange(binding, change))).toEqual([message]);
  });

  test('need the namespace of an account in a ClusterRoleBinding', () => {
    const wrong = withChanges(clusterBinding, [['subjects/2/namespace', undefined]]);
    expect(createFindings(clusterRoleBindingKind, wrong)).toEqual(['subjects[2].namespace: Required value']);
  });

  test('do not change their role', () => {
    const changed = withChanges(binding, [['roleRef/name', 'writer']]);
    expect(updateFindings(roleBindingKind, changed, binding)).toEqual([
      `roleRef: Invalid value: {"kind":"Role","name":"writer","apiGroup":"${rbac}"}: field is immutable`,
    ]);
  });
});
