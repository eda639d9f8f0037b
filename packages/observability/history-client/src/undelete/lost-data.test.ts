import { copyOn, volumeWith } from '@trireme/rules/testing';
import { replicatedDriver } from '@trireme/rules/volumes';
import type { ApiObject } from '@trireme/schema';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import type { CopyFacts } from './lost-data.ts';
import { keyOf, planUndelete, type UndeleteFacts } from './plan-undelete.ts';
import { revive } from './revive.ts';

const restoreFrom = 'trireme.dev/restore-from';
const copy = (id: string, volume: string, takenAtMs: number, isIncomplete = false) => ({
  ...{ id, takenAtMs, isIncomplete, sizeBytes: 42 },
  tags: { claim: 'shop/data', volume },
});
const snapshots = [copy('older', 'pvc-0', 0), copy('whole', 'pvc-1', 1000), copy('broken', 'pvc-1', 2000, true)];
const copies: CopyFacts = { url: '/repository', snapshots, canFillVolumes: true };

function plan(facts: Partial<UndeleteFacts>, more = {}) {
  const annotations = { 'volume.kubernetes.io/storage-provisioner': 'trireme.dev/local-path', ...more };
  const object = {
    ...{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', spec: { volumeName: 'pvc-1' } },
    metadata: { namespace: 'shop', name: 'data', uid: '1', annotations },
  } as ApiObject;
  const target = { ref: persistentvolumeclaims, object } as UndeleteFacts['target'];
  const nothing = { content: [], present: new Map(), volumeOf: () => undefined, unread: [] };
  return planUndelete({ deleted: { time: '' }, target, ...nothing, copies, ...facts });
}

it('fills the new volume from the last whole copy of the lost one, and says so', () => {
  const { steps, lost } = plan({});
  expect(steps[0]?.object.metadata.annotations).toEqual({ [restoreFrom]: 'whole' });
  expect(steps[0]?.notes.join()).toMatch(/before its pods start.* pvc-1 is whole of 1970-01-01T00:00:01Z, 42 bytes/);
  expect(lost).toEqual([]);
});

it('takes the copy of an earlier undelete only if the volume has none of its own', () => {
  const source = (list: CopyFacts['snapshots']) =>
    plan({ copies: { ...copies, snapshots: list } }, { [restoreFrom]: 'older' }).steps[0]?.object.metadata.annotations;
  expect(source(snapshots)).toEqual({ [restoreFrom]: 'whole' });
  expect(source(snapshots.slice(0, 1))).toEqual({ [restoreFrom]: 'older' });
  expect(source([])).toEqual({});
});

it('lets the pods wait for a repository that is away', () => {
  const [step] = plan({ copies: { snapshots: [], problem: 'no answer' } }).steps;
  expect(step?.object.metadata.annotations).toEqual({ [restoreFrom]: 'pvc-1' });
  expect(step?.notes.join()).toMatch(/pods wait.*unknown \(no answer\)/);
});

it.each<[string, CopyFacts, RegExp]>([
  ['there is no repository', { snapshots: [] }, /no repository.*the data is gone/],
  ['there is no copy', { ...copies, snapshots: [] }, /no copy of it, so the data is gone/],
  ['no copy is whole', { ...copies, snapshots: snapshots.slice(2) }, /only incomplete ones/],
  ['the copies are of another volume', { ...copies, snapshots: snapshots.slice(0, 1) }, /earlier volumes/],
  ['the user may not list the copies', { snapshots: [], isRefused: true, problem: 'refused' }, /unknown \(refused\)/],
  [
    'a node cannot wait for the repository',
    { snapshots: [], problem: 'away', canFillVolumes: false },
    /start on an empty/,
  ],
  ['a node cannot fill volumes', { ...copies, canFillVolumes: false }, /restore-claim shop\/data --snapshot whole/],
])('names the data as lost if %s', (_, copies, reason) => {
  const { steps, lost } = plan({ copies });
  expect(steps[0]?.object.metadata.annotations).toEqual({});
  expect(lost[0]?.reason).toMatch(reason);
});

it('says what to run for a claim that was created again, unless it has its former volume', () => {
  const present = new Map([[keyOf({ apiVersion: 'v1', kind: 'PersistentVolumeClaim' }, 'shop', 'data'), '2']]);
  const retained = (uid: string) => () =>
    ({ spec: { claimRef: { uid }, persistentVolumeReclaimPolicy: 'Retain' } }) as PersistentVolume;
  expect(plan({ present }).toRestore[0]?.reason).toMatch(/to 0, and run: .* shop\/data --snapshot whole$/);
  expect(plan({ present, volumeOf: retained('1') }).toRestore[0]?.reason).toContain('pvc-1 is retained');
  expect(plan({ present, volumeOf: retained('2') }).toRestore).toEqual([]);
});

it('fills a replicated claim, and promises no data for a volume whose copies are gone', () => {
  const { steps, lost } = plan({}, { 'volume.kubernetes.io/storage-provisioner': replicatedDriver });
  expect(steps[0]?.object.metadata.annotations).toEqual({ [restoreFrom]: 'whole' });
  expect(lost).toEqual([]);
  expect(revive(volumeWith([]), () => undefined).lost).toContain('its copies were deleted');
  expect(revive(volumeWith([copyOn('a', 'Unpaired')]), () => undefined).notes?.join()).toContain('confirmed by a');
});
