import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodePaths } from './node-paths.ts';

/** 'standard': pods find the node's files where Kubernetes has them. 'own': only below the node's directory. */
export type PathChoice = 'standard' | 'own';

/** What a node has chosen and put on its machine. Later starts and its removal read it. */
export interface NodeRecord {
  /** Absent until the node has had a real runtime. */
  readonly paths?: PathChoice | undefined;
  /** The socket of an existing runtime. Absent: the node runs its own containerd. */
  readonly runtimeSocket?: string | undefined;
  /** The CNI plugins that the node has copied, each with the `stampOf` its copy. */
  readonly cniPlugins?: Readonly<Record<string, string>> | undefined;
}

type Place = Pick<NodePaths, 'root' | 'containerdConfig'>;

const fileOf = ({ root }: Place): string => join(root, 'runtime.json');

export function readNodeRecord(paths: Place): NodeRecord {
  if (existsSync(fileOf(paths))) return JSON.parse(readFileSync(fileOf(paths), 'utf8')) as NodeRecord;
  // Nodes of 0.1 and 0.2 have no record.
  return existsSync(paths.containerdConfig) ? { paths: 'own' } : {};
}

export function changeNodeRecord(paths: Place, change: NodeRecord): void {
  const unfinished = `${fileOf(paths)}.new`;
  writeFileSync(unfinished, JSON.stringify({ ...readNodeRecord(paths), ...change }), { mode: 0o600, flush: true });
  renameSync(unfinished, fileOf(paths));
}
