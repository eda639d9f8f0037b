import type { Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { makeContainer, makePod } from '../../test/make-pod.ts';
import { qosClassOf, storedQosClass } from './qos-class.ts';

describe('qosClassOf', () => {
  const both = { cpu: '1', memory: '1Gi' };
  const rows: readonly [string, Pod, string][] = [
    ['nothing asked', makePod([makeContainer()]), 'BestEffort'],
    ['zero asked', makePod([makeContainer({ cpu: '0' }, { memory: '0' })]), 'BestEffort'],
    ['other resources only', makePod([makeContainer({ 'ephemeral-storage': '1Gi' })]), 'BestEffort'],
    ['requests equal limits', makePod([makeContainer({ cpu: '1000m', memory: '1Gi' }, both)]), 'Guaranteed'],
    ['limits alone', makePod([makeContainer(undefined, both)]), 'Guaranteed'],
    ['memory without cpu', makePod([makeContainer({ memory: '1Gi' }, { memory: '1Gi' })]), 'Burstable'],
    ['one container asks, one does not', makePod([makeContainer(both, both), makeContainer()]), 'Burstable'],
    ['init containers count', makePod([makeContainer(both, both)], { initContainers: [makeContainer()] }), 'Burstable'],
    [
      'the whole pod is fixed',
      makePod([makeContainer()], { resources: { requests: both, limits: both } }),
      'Guaranteed',
    ],
    [
      'the whole pod has a request',
      makePod([makeContainer(both, both)], { resources: { requests: both } }),
      'Burstable',
    ],
    ['empty spec.resources say nothing', makePod([makeContainer(both, both)], { resources: {} }), 'Guaranteed'],
  ];
  for (const [name, input, expected] of rows) it(name, () => expect(qosClassOf(input)).toBe(expected));

  it('keeps the class that the API stored', () => {
    expect(storedQosClass({ ...makePod([makeContainer()]), status: { qosClass: 'Burstable' } })).toBe('Burstable');
    expect(storedQosClass(makePod([makeContainer()]))).toBe('BestEffort');
  });
});
