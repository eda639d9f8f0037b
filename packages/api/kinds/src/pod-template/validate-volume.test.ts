import type { Volume } from '@trireme/schema/types/core/v1';
import { describe, expect, test } from 'vitest';
import { createFindings } from '../../test/findings.ts';
import { statefulSetKind } from '../apps/stateful-set/kind.ts';
import { podKind } from '../core/pod/kind.ts';

const pod = (...volumes: readonly unknown[]) => ({
  apiVersion: 'v1' as const,
  kind: 'Pod' as const,
  metadata: { name: 'web', namespace: 'default' },
  spec: { containers: [{ name: 'c', image: 'busybox' }], volumes: volumes as readonly Volume[] },
});
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

const messagePathOf = (type: string): string => (type === 'gcePersistentDisk' ? 'persistentDisk' : type);

describe('valid sources', () => {
  test.each<[string, object]>([
    ['csi', { driver: 'Disk.example.com', nodePublishSecretRef: { name: 'key' } }],
    ['iscsi', { targetPortal: '10.0.0.1', iqn: 'iqn.2001-04.com.example:storage.disk1', lun: 0 }],
    ['fc', { targetWWNs: ['500a'], lun: 2 }],
    ['azureDisk', { diskName: 'd', diskURI: 'https://x.blob.core.windows.net/a/d.vhd' }],
    ['quobyte', { registry: 'a:1,[::1]:2', volume: 'v' }],
    ['flocker', { datasetName: 'd' }],
    ['flexVolume', { driver: 'example.com/lvm', options: { size: '1' } }],
    ['storageos', { volumeName: 'v' }],
    ['gcePersistentDisk', { pdName: 'd', partition: 1 }],
    ['awsElasticBlockStore', { volumeID: 'v' }],
    ['cinder', { volumeID: 'v' }],
    ['rbd', { monitors: ['m'], image: 'i' }],
    ['scaleIO', { gateway: 'g', system: 's', volumeName: 'v', secretRef: { name: 's' } }],
    ['image', { reference: 'busybox' }],
    ['ephemeral', { volumeClaimTemplate: { metadata: { labels: { a: 'b' } }, spec: claim } }],
  ])('%s is accepted', (type, source) => {
    expect(createFindings(podKind, pod({ name: 'v', [type]: source }))).toEqual([]);
  });
});

describe('rejects', () => {
  test.each<[string, object, ...string[]]>([
    ['csi', { driver: 'a_b' }, expect.stringContaining('driver: Invalid value: "a_b": a lowercase RFC 1123 subdomain')],
    ['csi', {}, 'driver: Required value'],
    ['csi', { driver: 'd', nodePublishSecretRef: {} }, 'nodePublishSecretRef.name: Required value'],
    ['iscsi', {}, 'targetPortal: Required value', 'iqn: Required value'],
    [
      'iscsi',
      { targetPortal: 'p', iqn: 'x' },
      'iqn: Invalid value: "x": must be valid format starting with iqn, eui, or naa',
    ],
    ['iscsi', { targetPortal: 'p', iqn: 'eui.1' }, 'iqn: Invalid value: "eui.1": must be valid format'],
    ['fc', {}, 'targetWWNs: Required value: must specify either targetWWNs or wwids, but not both'],
    ['fc', { targetWWNs: ['a'] }, 'lun: Required value: lun is required if targetWWNs is specified'],
    ['azureDisk', { diskName: 'd', diskURI: 'x' }, expect.stringContaining('diskURI: Unsupported value: "x"')],
    [
      'quobyte',
      { registry: 'a', volume: 'v' },
      'registry: Invalid value: "a": must be a host:port pair or multiple pairs separated by commas',
    ],
    [
      'flexVolume',
      { driver: 'd', options: { 'x.k8s.io/a': '' } },
      'options[x.k8s.io/a]: Invalid value: "x.k8s.io/a": kubernetes.io and k8s.io namespaces are reserved',
    ],
    [
      'gcePersistentDisk',
      { partition: 256 },
      'pdName: Required value',
      'partition: Invalid value: 256: must be between 1 and 255, inclusive',
    ],
    ['rbd', {}, 'monitors: Required value', 'image: Required value'],
    ['scaleIO', { gateway: 'g' }, 'system: Required value', 'volumeName: Required value'],
    [
      'image',
      { pullPolicy: 'Soon' },
      'reference: Required value',
      'pullPolicy: Unsupported value: "Soon": supported values: "Always", "IfNotPresent", "Never"',
    ],
    ['ephemeral', {}, 'volumeClaimTemplate: Required value'],
    [
      'ephemeral',
      { volumeClaimTemplate: { metadata: { name: 'x' }, spec: {} } },
      'volumeClaimTemplate.metadata.name: Forbidden: cannot be set',
      'volumeClaimTemplate.spec.accessModes: Required value: at least 1 access mode is required',
      'volumeClaimTemplate.spec.resources[storage]: Required value',
    ],
  ])('%s %j', (type, source, ...messages) => {
    const prefix = `spec.volumes[0].${messagePathOf(type)}.`;
    const findings = createFindings(podKind, pod({ name: 'v', [type]: source }));
    expect(findings.map((finding) => finding.replace(prefix, ''))).toEqual(messages);
  });

  test('a claim that an ephemeral volume of the pod creates', () => {
    const volumes = [
      { name: 'v', ephemeral: { volumeClaimTemplate: { spec: claim } } },
      { name: 'w', persistentVolumeClaim: { claimName: 'web-v' } },
    ];
    expect(createFindings(podKind, pod(...volumes))).toEqual([
      'spec.volumes[1].persistentVolumeClaim.claimName: Invalid value: "web-v": must not reference a PVC that gets created for an ephemeral volume',
    ]);
  });

  test.each<[object, ...string[]]>([
    [claim],
    [
      { ...claim, accessModes: ['Some'] },
      'accessModes: Unsupported value: "Some": supported values: "ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"',
    ],
    [
      { ...claim, accessModes: ['ReadWriteOncePod', 'ReadWriteOnce'] },
      'accessModes: Forbidden: may not use ReadWriteOncePod with other access modes',
    ],
    [
      { ...claim, resources: { requests: { storage: '0' } } },
      'resources[storage]: Invalid value: "0": must be greater than zero',
    ],
    [
      { ...claim, dataSource: { kind: 'Snapshot', name: 's' } },
      `dataSource: Invalid value: "Snapshot": must be 'PersistentVolumeClaim' when referencing the default apiGroup`,
    ],
  ])('claims of a stateful set: %j', (spec, ...messages) => {
    const set = {
      apiVersion: 'apps/v1' as const,
      kind: 'StatefulSet' as const,
      metadata: { name: 'db', namespace: 'default' },
      spec: {
        serviceName: 'db',
        selector: { matchLabels: { app: 'db' } },
        template: { metadata: { name: '', labels: { app: 'db' } }, spec: { containers: [{ name: 'c', image: 'db' }] } },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }],
      },
    };
    const findings = createFindings(statefulSetKind, set as never);
    expect(findings.map((finding) => finding.replace('spec.volumeClaimTemplates[0].spec.', ''))).toEqual(messages);
  });
});
