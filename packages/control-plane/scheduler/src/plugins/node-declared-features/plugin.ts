import { lacksFeatures, mayRestartAll } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { nodeHint } from '../../framework/cluster-change.ts';
import { definePlugin } from '../../framework/plugin.ts';

/** Filters out nodes that lack a feature which the pod needs. A node that declares no features passes. */
export const nodeDeclaredFeatures = definePlugin({
  name: 'NodeDeclaredFeatures',
  retryOn: { node: nodeHint(suits) },
  filterKey: ({ spec }) => String(mayRestartAll(spec)),
  filter: (pod, { node }) =>
    suits(pod, node) ? undefined : { reasons: ["node(s) didn't match Pod's required features"], unresolvable: true },
});

function suits({ spec }: Pod, node: Node): boolean {
  return lacksFeatures(node, ['RestartAllContainersOnContainerExits']).length === 0 || !mayRestartAll(spec);
}
