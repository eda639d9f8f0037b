import { fieldErrorMessage } from '@trireme/api-machinery';
import type { Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, test } from 'vitest';
import { type Change, created, withChange } from '../../../test/findings.ts';
import { podKind } from './kind.ts';

const amounts = { cpu: '100m', memory: '64Mi' };
const pod: Pod = created(podKind, {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web' },
  spec: {
    containers: [{ name: 'a', image: 'i', resources: { requests: amounts, limits: { memory: '128Mi' } } }],
    initContainers: [{ name: 'init', image: 'i', resources: { requests: amounts } }],
  },
});
const resources = 'spec/containers/0/resources';

function resize(next: Pod, old = pod): { readonly pod: Pod; readonly findings: readonly string[] } {
  const { prepare, validate } = podKind.subresources?.resize ?? {};
  const prepared = prepare?.(podKind.defaults(next), old) ?? next;
  return { pod: prepared, findings: (validate?.(prepared, old) ?? []).map(fieldErrorMessage) };
}

describe('a resize', () => {
  test('changes resources and nothing else', () => {
    const next = withChange(withChange(pod, [`${resources}/requests/cpu`, '200m']), ['spec/containers/0/image', 'j']);
    const { pod: resized, findings } = resize(next);
    expect(findings).toEqual([]);
    expect(resized).toEqual(withChange(pod, [`${resources}/requests/cpu`, '200m']));
    expect(podKind.warnings?.(resized, pod)).toEqual([]);
    const shared = { ...pod, spec: { ...pod.spec, resources: { requests: { cpu: '2' } } } };
    expect(podKind.warnings?.(shared, pod)).toEqual([]);
  });

  test.each<[Change, ...string[]]>([
    [
      [`${resources}/requests/cpu`, undefined],
      'spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed',
    ],
    [[`${resources}/requests/ephemeral-storage`, '1Gi'], 'spec: Forbidden: only cpu and memory resources are mutable'],
    [[resources, { requests: amounts, limits: amounts }]],
    [
      ['spec/containers/0/name', 'b'],
      'spec.containers[0].name: Forbidden: containers may not be renamed or reordered on resize',
    ],
    [
      ['spec/initContainers', []],
      'spec.initContainers: Forbidden: initContainers may not be added or removed on resize',
    ],
  ])('with %j', (change, ...messages) => {
    expect(resize(withChange(pod, change)).findings).toEqual(messages);
  });

  test('keeps the QoS class', () => {
    const same = { requests: amounts, limits: amounts };
    const guaranteed = created(podKind, {
      ...pod,
      spec: { containers: [{ name: 'a', image: 'i', resources: same }] },
    });
    expect(resize(withChange(guaranteed, [`${resources}/requests/cpu`, '50m']), guaranteed).findings).toEqual([
      'spec: Invalid value: "Guaranteed": Pod QOS Class may not change as a result of resizing',
    ]);
  });

  test('is refused for static pods', () => {
    const mirror = withChange(withChange(pod, ['spec/nodeName', 'a']), [
      'metadata/annotations',
      { 'kubernetes.io/config.mirror': 'x' },
    ]);
    expect(resize(mirror, mirror).findings).toEqual(['[]: Forbidden: static pods cannot be resized']);
  });
});
