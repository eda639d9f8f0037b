import type { Pod } from '@trireme/schema/types/core/v1';
import type { PodGroup } from './workloads.ts';

export const namespace = 'default';

export type Role = 'placed' | 'hopeless' | 'measured';

export function podOf({ name, milliCpu = 100, spec }: PodGroup, role: Role, index: number, nodeName?: string): Pod {
  const resources = { requests: { cpu: `${milliCpu}m`, memory: '500Mi' } };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `${role}-${index}`, namespace, labels: { group: name, role } },
    spec: {
      containers: [{ name: 'web', image: 'example.com/web:1', resources }],
      // No kubelet confirms the end of an evicted pod.
      terminationGracePeriodSeconds: 0,
      nodeName,
      ...spec,
    },
  };
}
