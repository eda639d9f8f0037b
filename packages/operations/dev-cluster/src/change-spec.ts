import { writeFileDurably } from '@trireme/adapter-system';
import { withClusterLock } from './cluster-lock.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { homeOf, requireSpec } from './home.ts';

/** Changes the spec of a cluster of `up`. `command` names the change for other commands that wait. */
export function changeSpec(
  clusterName: string,
  command: string,
  change: (spec: ClusterSpec) => ClusterSpec,
): Promise<void> {
  const onWait = (text: string): void => void process.stderr.write(`${text}\n`);
  return withClusterLock({ clusterName, command, onWait }, async () => writeSpec(change(requireSpec(clusterName))));
}

export function writeSpec(spec: ClusterSpec): void {
  writeFileDurably(homeOf(spec.name).specFile, `${JSON.stringify(spec, null, 2)}\n`, 0o600);
}
