import type { Node, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { findVolume, type VolumeSearch, volumeMismatch } from './find-volume.ts';
import { reserveVolume } from './reserve-volume.ts';

const claim = (spec: PersistentVolumeClaim['spec'] = {}): PersistentVolumeClaim => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', namespace: 'a', uid: '1' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Gi' } }, ...spec },
});
const volume = (name: string, spec: PersistentVolume['spec'] = {}, labels = {}): PersistentVolume => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name, labels },
  spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '10Gi' }, ...spec },
  status: { phase: 'Available' },
});
const node = (zone: string): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: 'n', labels: { zone } },
});
const inZone = (zone: string): PersistentVolume['spec'] => ({
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'In', values: [zone] }] }] },
  },
});
const size = (storage: string) => ({ capacity: { storage } });
const reserved = (name: string, uid?: string) => ({ claimRef: { namespace: 'a', name, uid } });

it.each<[string, readonly PersistentVolume[], string | undefined, PersistentVolumeClaim['spec']?, VolumeSearch?]>([
  ['the smallest that is large enough', [volume('a', size('20Gi')), volume('b'), volume('c', size('1Gi'))], 'b'],
  ['the first by name of equal volumes', [volume('b'), volume('a')], 'a'],
  [
    'fewer access modes before a smaller size',
    [volume('a', { accessModes: ['ReadWriteOnce', 'ReadWriteMany'], ...size('5Gi') }), volume('b')],
    'b',
  ],
  ['no volume that lacks an access mode', [volume('a')], undefined, { accessModes: ['ReadWriteMany'] }],
  ['no volume of another class', [volume('a', { storageClassName: 'fast' })], undefined],
  ['a volume of the class', [volume('a'), volume('b', { storageClassName: 'x' })], 'b', { storageClassName: 'x' }],
  ['no volume of another mode', [volume('a', { volumeMode: 'Block' })], undefined],
  [
    'a volume with the labels',
    [volume('a'), volume('b', {}, { disk: 'ssd' })],
    'b',
    { selector: { matchLabels: { disk: 'ssd' } } },
  ],
  ['the reserved one', [volume('a'), volume('b', { ...size('90Gi'), ...reserved('data') })], 'b'],
  [
    'no reserved volume of another attributes class',
    [volume('a', reserved('data'))],
    undefined,
    { volumeAttributesClassName: 'gold' },
  ],
  ['no volume for another claim', [volume('a', reserved('other'))], undefined],
  ['no volume for a former claim of the name', [volume('a', reserved('data', '0'))], undefined],
  ['only a reserved one if asked', [volume('a')], undefined, {}, { onlyReserved: true }],
  ['no taken volume', [volume('a'), volume('b')], 'b', {}, { taken: new Set(['a']) }],
  [
    'a volume that the node can use',
    [volume('a', inZone('x')), volume('b', inZone('y'))],
    'b',
    {},
    { node: node('y') },
  ],
  [
    'no other volume if the node cannot use the reserved one',
    [volume('a'), volume('b', { ...inZone('x'), ...reserved('data') })],
    undefined,
    {},
    { node: node('y') },
  ],
])('finds %s', (_, volumes, expected, spec = {}, search = {}) => {
  expect(findVolume(claim(spec), volumes, search)?.metadata.name).toBe(expected);
});

it.each<[PersistentVolume['spec'], string | undefined]>([
  [{}, undefined],
  [size('1Gi'), 'requested PV is too small'],
  [{ storageClassName: 'fast' }, 'storageClassName does not match'],
  [{ volumeMode: 'Block' }, 'incompatible volumeMode'],
  [{ accessModes: ['ReadOnlyMany'] }, 'incompatible accessMode'],
])('explains why %j does not fit', (spec, reason) => {
  expect(volumeMismatch(volume('a', spec), claim())).toBe(reason);
});

it('reserves a volume for exactly one claim, and marks only its own choice', () => {
  const chosen = reserveVolume(volume('a'), claim());
  expect(chosen.spec.claimRef).toMatchObject({ kind: 'PersistentVolumeClaim', namespace: 'a', name: 'data', uid: '1' });
  expect(chosen.metadata.annotations).toEqual({ 'pv.kubernetes.io/bound-by-controller': 'yes' });
  expect(reserveVolume(chosen, claim())).toBe(chosen);
  const byUser = reserveVolume(volume('a', reserved('data')), claim());
  expect([byUser.spec.claimRef?.uid, byUser.metadata.annotations]).toEqual(['1', undefined]);
});
