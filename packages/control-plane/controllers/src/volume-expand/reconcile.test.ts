import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { createView, describePlan } from '../testing/index.ts';
import { createVolumeExpandController } from './reconcile.ts';

const claim = (wanted: string): PersistentVolumeClaim => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', namespace: 'a', uid: '1' },
  spec: { volumeName: 'disk', resources: { requests: { storage: wanted } } },
  status: { phase: 'Bound', capacity: { storage: '1Gi' } },
});
const volume = (size: string, provisioner: string): PersistentVolume => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'disk', annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
  spec: { capacity: { storage: size }, claimRef: { uid: '1' } },
});
const builtIn = 'trireme.dev/local-path';

it('leaves the last step to the node if the directory has a limit', () => {
  const reconcile = (...objects: [PersistentVolumeClaim, PersistentVolume]) =>
    createVolumeExpandController().reconcile('a/data', createView(objects), 0);
  const wanted = claim('2Gi');
  const conditions = [{ type: 'SizeEnforced', status: 'True' }];
  const [, reported] = reconcile(
    { ...wanted, status: { ...wanted.status, conditions } },
    volume('1Gi', builtIn),
  ).actions;
  const pending = (reported?.type === 'update-status' ? reported.object : wanted) as PersistentVolumeClaim;
  expect(pending.status).toMatchObject({
    capacity: { storage: '1Gi' },
    allocatedResourceStatuses: { storage: 'NodeResizePending' },
    conditions: [{ type: 'SizeEnforced' }, { type: 'FileSystemResizePending' }],
  });
  expect(reconcile(pending, volume('2Gi', builtIn)).actions).toEqual([]);
});

it.each([
  ['leaves a claim that has its size', '1Gi', volume('1Gi', builtIn), []],
  [
    'resizes a directory at once',
    '2Gi',
    volume('1Gi', builtIn),
    ['update persistentvolumes disk', 'update-status persistentvolumeclaims data'],
  ],
  ['completes an interrupted resize', '2Gi', volume('2Gi', builtIn), ['update-status persistentvolumeclaims data']],
  [
    'leaves other volumes to their drivers',
    '2Gi',
    volume('1Gi', 'disks.example.com'),
    ['event Normal ExternalExpanding: waiting for an external controller to expand this PVC'],
  ],
])('%s', (_, wanted, stored, expected) => {
  const plan = createVolumeExpandController().reconcile('a/data', createView([claim(wanted), stored]), 0);
  expect(describePlan(plan)).toEqual(expected);
  const [grown, reported] = plan.actions;
  if (grown?.type === 'update') expect(grown.object).toMatchObject({ spec: { capacity: { storage: '2Gi' } } });
  if (reported?.type === 'update-status')
    expect(reported.object).toMatchObject({ status: { capacity: { storage: '2Gi' } } });
});
