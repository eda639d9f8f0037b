import { copyOn, volumeWith } from '@trireme/rules/testing';
import { type Replicas, replicasOf } from '@trireme/rules/volumes';
import { expect, it } from 'vitest';
import { persistentVolumeKind as kind } from './kind.ts';

const volume = (more?: Partial<Replicas>) => volumeWith([copyOn('a', 'Unpaired')], { serial: 5, ...more });

it.each([
  [{ serial: 4 }, true],
  [{ port: 0 }, true],
  [{ serial: 5 }, false],
  [{ serial: 6 }, false],
])('refuses a record with %j: %s', (change, isRefused) => {
  for (const validate of [kind.validateUpdate, kind.validateStatusUpdate])
    expect(JSON.stringify(validate?.(volume(change), volume())).includes('set back')).toBe(isRefused);
});

it('doubts a record that returns, but not a new one or the next one', () => {
  const stored = [
    kind.prepareForCreate?.(volume()),
    kind.prepareForUpdate?.(volume(), volume({ port: 0 })),
    kind.prepareForCreate?.(volume({ revision: 0 })),
    kind.prepareForUpdate?.(volume(), volume()),
  ];
  expect(stored.map((each) => each && replicasOf(each)?.confirmedBy)).toEqual([[], [], undefined, undefined]);
});
