import { withCommandName } from '@trireme/adapter-terminal';
import { changeSpec } from '@trireme/dev-cluster';
import { nodesPath } from '@trireme/membership';
import { askCluster } from '@trireme/target';
import type { ClusterOptions } from '../options/index.ts';

export async function removeNode(name: string, options: ClusterOptions): Promise<void> {
  const cluster = options.target();
  const isLocal = cluster.keeper && cluster.nodes.some((node) => node.name === name);
  await askCluster(cluster, { what: `remove node ${name}`, method: 'DELETE', path: `${nodesPath}/${name}` });
  // The keeper ends the node's processes when it sees the new spec.
  if (isLocal)
    await changeSpec(cluster.name, 'node remove', (spec) => ({
      ...spec,
      nodes: spec.nodes.map((node) => (node.name === name ? { ...node, removed: true } : node)),
    }));
  const rest = isLocal
    ? ''
    : 'If that machine still runs, its agent ends now. Its containers run until its next boot, and its data stays in the directory of the agent.\n';
  process.stdout.write(withCommandName(`Removed node ${name}.\n${rest}`));
}
