import type { Pod } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { existingPodWarnings } from './existing-pods.ts';

const baseline = { level: 'baseline', version: 'latest' } as const;
const pod = (name: string, spec: Partial<Pod['spec']>, controller?: string): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name,
    ...(controller && {
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'r', uid: controller, controller: true }],
    }),
  },
  spec: { containers: [], ...spec },
});

it('groups pods by the reasons of their violations', () => {
  const pods = [
    pod('fine', {}),
    pod('net-b', { hostNetwork: true }),
    pod('net-a', { hostNetwork: true }),
    pod('ipc', { hostIPC: true, volumes: [{ name: 'v', hostPath: { path: '/' } }] }),
  ];
  expect(existingPodWarnings('prod', baseline, pods)).toEqual([
    'existing pods in namespace "prod" violate the new PodSecurity enforce level "baseline:latest"',
    'ipc: host namespaces, hostPath volumes',
    'net-a (and 1 other pod): host namespaces',
  ]);
  expect(existingPodWarnings('prod', baseline, pods.slice(0, 1))).toEqual([]);
});

it('checks one pod of each controller before it reaches the limit', () => {
  const replicas = Array.from({ length: 3000 }, (_, index) => pod(`web-${index}`, {}, 'web'));
  expect(existingPodWarnings('prod', baseline, [...replicas, pod('z', { hostPID: true }, 'other')])).toEqual([
    'new PodSecurity enforce level only checked against the first 3000 of 3001 existing pods',
    'existing pods in namespace "prod" violate the new PodSecurity enforce level "baseline:latest"',
    'z: host namespaces',
  ]);
});
