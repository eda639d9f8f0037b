import type { ApiObject } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { Pod, Toleration } from '@trireme/schema/types/core/v1';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

const keys = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];
const seconds = 300;

/** Adds tolerations to pods, so that they stay on an unreachable node for five minutes unless they specify a time. */
export const defaultTolerationSeconds: AdmissionPlugin = {
  name: 'DefaultTolerationSeconds',
  handles: writesOf(pods, 'CREATE', 'UPDATE'),
  async mutate({ object }) {
    const pod = object as Pod;
    const tolerations = pod.spec.tolerations ?? [];
    const missing = keys.filter((key) => !tolerations.some((toleration) => covers(toleration, key)));
    if (missing.length === 0) return object;
    const added = missing.map(
      (key) => ({ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: seconds }) as Toleration,
    );
    return { ...pod, spec: { ...pod.spec, tolerations: [...tolerations, ...added] } } as ApiObject;
  },
};

function covers({ key, effect }: Toleration, wanted: string): boolean {
  return (key === wanted || !key) && (effect === 'NoExecute' || !effect);
}
