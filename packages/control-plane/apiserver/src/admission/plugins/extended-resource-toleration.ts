import type { ApiObject } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { Pod, Toleration } from '@trireme/schema/types/core/v1';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

/** Lets pods that request a device run on nodes that are reserved for it by a taint with its name. Off by default. */
export const extendedResourceToleration: AdmissionPlugin = {
  name: 'ExtendedResourceToleration',
  handles: writesOf(pods, 'CREATE', 'UPDATE'),
  async mutate({ object }) {
    const pod = object as Pod;
    const { containers, initContainers = [], tolerations = [] } = pod.spec;
    const requested = [...containers, ...initContainers].flatMap(({ resources }) =>
      Object.keys(resources?.requests ?? {}),
    );
    const devices = [...new Set(requested)].filter((name) => name.includes('/') && !name.includes('kubernetes.io/'));
    const wanted = devices.sort().map((key): Toleration => ({ key, operator: 'Exists', effect: 'NoSchedule' }));
    const missing = wanted.filter(
      ({ key }) =>
        !tolerations.some((one) => one.key === key && one.operator === 'Exists' && one.effect === 'NoSchedule'),
    );
    if (missing.length === 0) return object;
    return { ...pod, spec: { ...pod.spec, tolerations: [...tolerations, ...missing] } } as ApiObject;
  },
};
