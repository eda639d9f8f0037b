import { hostPortKeys, hostPortsOf, isHostPortUsed } from '@trireme/rules/pods';
import type { ContainerPort } from '@trireme/schema/types/core/v1';
import { definePlugin } from '../../framework/plugin.ts';

const reasons = ["node(s) didn't have free ports for the requested pod ports"];

/** Refuses nodes where another pod has one of the pod's host ports. 0.0.0.0 conflicts with every address. */
export const nodePorts = definePlugin<readonly ContainerPort[]>({
  name: 'NodePorts',
  retryOn: {
    node: (_, { old }) => !old,
    'pod-gone': (pod, { pod: gone }) => {
      const freed = new Set(hostPortKeys(gone));
      return hostPortsOf(pod).some((port) => isHostPortUsed(port, freed));
    },
  },
  preFilter: (pod) => ({ state: hostPortsOf(pod) }),
  filterKey: (_, wanted) => JSON.stringify(wanted),
  filter: (_, { usedPorts }, wanted) =>
    wanted.some((port) => isHostPortUsed(port, usedPorts)) ? { reasons, unresolvable: false } : undefined,
});
