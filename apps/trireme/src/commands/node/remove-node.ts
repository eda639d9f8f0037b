import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { changeSpec } from '@trireme/dev-cluster';
import { nodesPath } from '@trireme/membership';
import { isNodeReady } from '@trireme/rules/nodes';
import { onlyCopyOn } from '@trireme/rules/volumes';
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { askCluster, type Target } from '@trireme/target';
import { confirm } from '../../terminal/confirm.ts';
import type { ClusterOptions } from '../options/index.ts';

export async function removeNode(name: string, options: ClusterOptions & { readonly force?: boolean }): Promise<void> {
  const cluster = options.target();
  const isLocal = cluster.keeper && cluster.nodes.some((node) => node.name === name);
  if (!options.force) await guardData(cluster, name);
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

/** Refuses the node of a last good copy. Directories only cause a warning, and a question while they can still be moved. */
async function guardData(cluster: Target, name: string): Promise<void> {
  const what = `remove node ${name}`;
  const list = async <T>(resource: string) =>
    (await askCluster<{ readonly items: readonly T[] }>(cluster, { what, path: `/api/v1/${resource}` })).items;
  const [nodes, volumes] = await Promise.all([list<Node>('nodes'), list<PersistentVolume>('persistentvolumes')]);
  const node = nodes.find(({ metadata }) => metadata.name === name);
  const onlyCopies = volumes.flatMap((volume) => onlyCopyOn(name, volume, nodes) ?? []);
  if (!node || onlyCopies.length === 0) return;
  const lines = onlyCopies.map(({ text, remedy }) => `  ${text}. ${remedy}\n`).join('');
  if (onlyCopies.some(({ isReplicated }) => isReplicated))
    throw new CodedError(
      'last-copy',
      `${what}: data would leave the cluster with it.\n${lines}To remove the node anyway, add --force`,
    );
  const later =
    'A move needs the node. After its removal, let the machine join again, or use ./trireme backup restore-claim';
  process.stderr.write(withCommandName(`Warning: data leaves the cluster with this node.\n${lines}${later}\n`));
  if (process.stdin.isTTY && isNodeReady(node) && !(await confirm('Remove the node now?')))
    throw new CodedError('cancelled', `${what}: nothing was changed`);
}
