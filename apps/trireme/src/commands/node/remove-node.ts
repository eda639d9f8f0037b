import { withCommandName } from '@trireme/adapter-terminal';
import { askMember, type ClusterChoice, changeSpec, findClusterToChange } from '@trireme/dev-cluster';
import { nodesPath } from '@trireme/membership';

export async function removeNode(name: string, choice: ClusterChoice): Promise<void> {
  const cluster = findClusterToChange(choice);
  const isLocal = cluster.by === 'up' && cluster.spec.nodes.some((node) => node.name === name);
  await askMember(cluster, { what: `remove node ${name}`, method: 'DELETE', path: `${nodesPath}/${name}` });
  // The keeper ends the node's processes when it sees the new spec.
  if (isLocal)
    await changeSpec(cluster.clusterName, 'node remove', (spec) => ({
      ...spec,
      nodes: spec.nodes.map((node) => (node.name === name ? { ...node, removed: true } : node)),
    }));
  const rest = isLocal
    ? ''
    : 'If that machine still runs, its agent ends now. Its containers run until its next boot, and its data stays in the directory of the agent.\n';
  process.stdout.write(withCommandName(`Removed node ${name}.\n${rest}`));
}
