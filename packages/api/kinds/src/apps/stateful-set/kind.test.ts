import type { StatefulSet } from '@trireme/schema/types/apps/v1';
import type { PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { describe, expect, test } from 'vitest';
import { created, createFindings, updateFindings, withChanges } from '../../../test/findings.ts';
import { statefulSetKind } from './kind.ts';

const metadata = { name: 'web', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };
const selector = { matchLabels: { app: 'web' } };
const template: PodTemplateSpec = {
  metadata: { name: '', labels: { app: 'web' } },
  spec: { containers: [{ name: 'web', image: 'nginx:1' }] },
};
const statefulSet: StatefulSet = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { selector, template } };
describe('StatefulSet', () => {
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };

  test('accepts containers that mount a claim', () => {
    const set = withChanges(statefulSet, [
      ['spec/volumeClaimTemplates', [claim]],
      ['spec/template/spec/containers/0/volumeMounts', [{ name: 'data', mountPath: '/data' }]],
    ]);
    expect(createFindings(statefulSetKind, set)).toEqual([]);
    expect(created(statefulSetKind, set).spec).toMatchObject({
      podManagementPolicy: 'OrderedReady',
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
      volumeClaimTemplates: [{ kind: 'PersistentVolumeClaim', spec: { volumeMode: 'Filesystem' } }],
    });
  });

  test('accepts a template without the hostname that the controller sets', () => {
    const set = withChanges(statefulSet, [
      ['spec/volumeClaimTemplates', [claim, claim]],
      ['spec/template/spec/subdomain', 'A b'],
      ['spec/template/spec/hostname', 'A b'],
    ]);
    expect(createFindings(statefulSetKind, set)).toEqual([]);
  });

  test('rejects unknown policies and changes of immutable fields', () => {
    expect(createFindings(statefulSetKind, withChanges(statefulSet, [['spec/podManagementPolicy', 'Any']]))).toEqual([
      `spec.podManagementPolicy: Invalid value: "Any": must be 'OrderedReady' or 'Parallel'`,
    ]);
    expect(createFindings(statefulSetKind, withChanges(statefulSet, [['spec/serviceName', 'A b']]))).toEqual([
      expect.stringContaining('spec.serviceName: Invalid value: "A b"'),
    ]);
    const renamed = withChanges(statefulSet, [['spec/serviceName', 'other']]);
    expect(updateFindings(statefulSetKind, renamed, statefulSet)).toEqual([
      'spec.serviceName: Invalid value: "other": field is immutable',
    ]);
    expect(updateFindings(statefulSetKind, withChanges(statefulSet, [['spec/replicas', 4]]), statefulSet)).toEqual([]);
  });
});
