import { formatResources, type ResourceList } from '@trireme/api-machinery';
import type { Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { makeContainer, makePod } from '../../test/make-pod.ts';
import { hasPodResources, heldRequests, podLimits, podRequests } from './pod-resources.ts';

describe('podRequests and podLimits', () => {
  const rows: readonly [string, Pod, requests: ResourceList, limits: ResourceList][] = [
    ['nothing asked', makePod([makeContainer()]), {}, {}],
    [
      'containers are added',
      makePod([makeContainer({ cpu: '500m' }, { memory: '64Mi' }), makeContainer({ cpu: '1' }, { memory: '64Mi' })]),
      { cpu: '1500m' },
      { memory: '128Mi' },
    ],
    [
      'an init container counts if it needs more than all others together',
      makePod([makeContainer({ cpu: '1' })], {
        initContainers: [makeContainer({ cpu: '3' }), makeContainer({ cpu: '2' })],
      }),
      { cpu: '3' },
      {},
    ],
    [
      'an init container runs beside earlier sidecars only',
      makePod([makeContainer({ cpu: '1' })], {
        initContainers: [
          makeContainer({ cpu: '100m' }, undefined, 'Always'),
          makeContainer({ cpu: '2' }),
          makeContainer({ cpu: '700m' }, undefined, 'Always'),
        ],
      }),
      { cpu: '2100m' },
      {},
    ],
    [
      'spec.resources stands for the containers, resource by resource',
      makePod([makeContainer({ cpu: '100m', memory: '1Gi' }, { memory: '2Gi' })], {
        resources: { requests: { cpu: '4' }, limits: { cpu: '5', memory: '1Gi' } },
      }),
      { cpu: '4', memory: '1Gi' },
      { cpu: '5', memory: '1Gi' },
    ],
    [
      'overhead is added to requests, and to limits that are set',
      makePod([makeContainer({ cpu: '1' }, { cpu: '2' })], { overhead: { cpu: '250m', memory: '120Mi' } }),
      { cpu: '1250m', memory: '120Mi' },
      { cpu: '2250m' },
    ],
    [
      'an amount that cannot be read counts as none',
      makePod([makeContainer({ cpu: 'much', memory: '1Mi' })]),
      { memory: '1Mi' },
      {},
    ],
  ];
  for (const [name, input, requests, limits] of rows) {
    it(name, () => {
      expect(formatResources(podRequests(input))).toEqual(requests);
      expect(formatResources(podLimits(input))).toEqual(limits);
    });
  }
});

it('claims do not make spec.resources apply', () => {
  expect(hasPodResources(makePod([], { resources: { requests: { 'example.com/gpu': '1' } } }))).toBe(false);
  expect(hasPodResources(makePod([], { resources: { limits: { 'hugepages-2Mi': '4Mi' } } }))).toBe(true);
});

it.each([
  ['Ready', undefined, { cpu: '4', memory: '1Gi' }],
  ['PodResizeInProgress', undefined, { cpu: '4', memory: '2Gi' }],
  ['PodResizePending', 'Deferred', { cpu: '4', memory: '2Gi' }],
  ['PodResizePending', 'Infeasible', { cpu: '1', memory: '2Gi' }],
])('heldRequests with the condition %s %s', (type, reason, expected) => {
  const resources = { requests: { cpu: '1', memory: '2Gi' } };
  const container = { name: 'c', image: '', imageID: '', ready: true, restartCount: 0, resources };
  const status = { conditions: [{ type, status: 'True', reason }], containerStatuses: [container] };
  expect(formatResources(heldRequests({ ...makePod([makeContainer({ cpu: '4', memory: '1Gi' })]), status }))).toEqual(
    expected,
  );
});
