import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { dataDirectoryOf } from '@trireme/adapter-installation';
import { CodedError } from '@trireme/base';
import { type ClusterChoice, defaultClusterName, findLocalCluster, homeOf } from '@trireme/dev-cluster';
import { memberRecordFile } from '@trireme/membership/node';
import type { RestoreOptions } from './snapshot-options.ts';

/** The command that will start on the restored data. `server` and `store serve` lay out their directories differently. */
export type RestoreTarget =
  | { readonly type: 'up'; readonly clusterName: string }
  | { readonly type: 'server'; readonly dataDir: string }
  | { readonly type: 'store' };

type TargetOptions = Pick<RestoreOptions, 'cluster' | 'dataDir' | 'clusterSecrets' | 'initialCluster'>;

/** Throws for options that the target would ignore. */
export function findRestoreTarget(options: TargetOptions): RestoreTarget {
  const target = targetOf(options);
  if (target.type !== 'store' && options.initialCluster !== undefined)
    throw new CodedError(
      'bad-flag',
      "restore a snapshot: --initial-cluster is for members of 'store serve', and this restores the servers of a cluster. Leave it out.",
    );
  return target;
}

function targetOf({ cluster, dataDir, clusterSecrets }: TargetOptions): RestoreTarget {
  if (cluster !== undefined) {
    if (dataDir !== undefined)
      throw new CodedError('bad-flag', 'restore a snapshot: --cluster and --data-dir both name the target. Give one.');
    const found = findLocalCluster({ name: cluster });
    return found.by === 'up' ? { type: 'up', clusterName: cluster } : { type: 'server', dataDir: found.dataDir };
  }
  if (clusterSecrets !== undefined) return { type: 'server', dataDir: resolve(dataDir ?? dataDirectoryOf('server')) };
  return dataDir !== undefined && isForServer(resolve(dataDir))
    ? { type: 'server', dataDir: resolve(dataDir) }
    : { type: 'store' };
}

function isForServer(dataDir: string): boolean {
  return dataDir === dataDirectoryOf('server') || [memberRecordFile(dataDir), join(dataDir, 'pki')].some(existsSync);
}

/** The cluster of `up` with this name if there is one, else the server of this machine, which may not exist yet. */
export function findBackupTarget({ name, dataDir }: ClusterChoice): Exclude<RestoreTarget, { readonly type: 'store' }> {
  if (dataDir !== undefined) return { type: 'server', dataDir };
  if (name === defaultClusterName && !existsSync(homeOf(name).specFile))
    return { type: 'server', dataDir: dataDirectoryOf('server') };
  const found = findLocalCluster({ name });
  return found.by === 'up' ? { type: 'up', clusterName: name } : { type: 'server', dataDir: found.dataDir };
}
