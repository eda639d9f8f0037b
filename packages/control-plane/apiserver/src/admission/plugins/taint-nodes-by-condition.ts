import type { ApiObject } from '@trireme/schema';
import { nodes } from '@trireme/schema/resources';
import type { Node, Taint } from '@trireme/schema/types/core/v1';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

const notReady: Taint = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' };

/**
 * Taints new nodes, so that no pods are scheduled to them yet. The node lifecycle controller removes the taint once the
 * node is ready.
 */
export const taintNodesByCondition: AdmissionPlugin = {
  name: 'TaintNodesByCondition',
  handles: writesOf(nodes, 'CREATE'),
  async mutate({ object }) {
    const node = object as Node;
    const taints = node.spec?.taints ?? [];
    if (taints.some(({ key, effect }) => key === notReady.key && effect === notReady.effect)) return object;
    return { ...node, spec: { ...node.spec, taints: [...taints, notReady] } } as ApiObject;
  },
};
