import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { loadKubeconfig } from '@trireme/adapter-credentials';
import { dataDirectoryOf } from '@trireme/adapter-installation';
import { CodedError } from '@trireme/base';
import { memberKubeconfig, readMemberRecord } from '@trireme/membership/node';
import type { ClusterSpec } from './cluster-spec.ts';
import { clusterNames, defaultClusterName, homeOf, readSpec, requireSpec } from './home.ts';

/** The cluster that a command is about. */
export type Cluster = LocalCluster | RemoteCluster;

/** A cluster that is known only by a context of a kubeconfig. */
export interface RemoteCluster {
  readonly by: 'kubeconfig';
  /** The name of the context. */
  readonly clusterName: string;
  readonly kubeconfig: string;
}

/** A cluster with a member on this machine, created by `up` or started by hand. */
export type LocalCluster =
  | (KnownCluster & { readonly by: 'up'; readonly spec: ClusterSpec })
  | (KnownCluster & { readonly by: 'hand'; readonly dataDir: string });

interface KnownCluster {
  readonly clusterName: string;
  readonly adminKubeconfig: string;
}

export interface ClusterChoice {
  readonly name: string;
  /**
   * The directory of a member that was started by hand. Absent: the cluster that `up` created under the name, otherwise the member
   * in `server`'s default directory.
   */
  readonly dataDir?: string | undefined;
  /** The user gave `name`; it is not the default. */
  readonly isNamed?: boolean | undefined;
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/**
 * Finds the cluster that the options name. Without options: the cluster of `up`, else the server of this machine, else the current
 * context of $KUBECONFIG or ~/.kube/config. Throws an error with the next step if there is none.
 */
export function findCluster(choice: ClusterChoice): Cluster {
  const { kubeconfig, context } = choice;
  if (context !== undefined && namesLocalCluster(choice))
    throw new CodedError('bad-flag', 'find the cluster: --context and --name or --data-dir both name it. Give one');
  const isRemote = kubeconfig !== undefined || context !== undefined;
  if (!isRemote && meansLocalCluster(choice)) return findLocalCluster(choice);
  const files = kubeconfig === undefined ? userKubeconfigs() : [kubeconfig];
  const found = findContext(files, context);
  if (found) return found;
  if (!isRemote) return findLocalCluster(choice);
  const why = !files.some((file) => existsSync(file))
    ? 'the file does not exist'
    : context === undefined
      ? 'it has no current context. Choose one with --context'
      : `its context "${context}" does not exist`;
  throw new CodedError('bad-kubeconfig', `read ${files.join(', ')}: ${why}`);
}

/**
 * As `findCluster`, for commands that change a cluster. The current context can be any cluster that the user last worked with, so
 * they need `--context` or `--kubeconfig` to leave this machine.
 */
export function findClusterToChange(choice: ClusterChoice): Cluster {
  const cluster = findCluster(choice);
  if (cluster.by !== 'kubeconfig' || choice.kubeconfig !== undefined || choice.context !== undefined) return cluster;
  throw new CodedError(
    'no-cluster',
    `no cluster "${choice.name}" on this machine. To change the current cluster of ${cluster.kubeconfig}, add: --context ${cluster.clusterName}`,
  );
}

/**
 * For commands that act as the user, like kubectl: $KUBECONFIG, and a `context` of the user's kubeconfigs, come before the cluster of
 * this machine.
 */
export function preferUserKubeconfig(choice: ClusterChoice): ClusterChoice {
  if (choice.kubeconfig !== undefined || namesLocalCluster(choice)) return choice;
  if (!process.env.KUBECONFIG && choice.context === undefined) return choice;
  const files = userKubeconfigs();
  const found = findContext(files, choice.context);
  if (found) return { ...choice, kubeconfig: found.kubeconfig, context: found.clusterName };
  // A $KUBECONFIG that cannot be used must not lead to the administrator's credentials. Reading it reports the cause.
  return process.env.KUBECONFIG ? { ...choice, kubeconfig: files[0] } : choice;
}

/** Whether the options name a cluster of this machine, or the machine has one. */
export function meansLocalCluster(choice: ClusterChoice): boolean {
  return (
    namesLocalCluster(choice) || clusterNames().length > 0 || readMemberRecord(dataDirectoryOf('server')) !== undefined
  );
}

function namesLocalCluster({ name, dataDir, isNamed }: ClusterChoice): boolean {
  return isNamed === true || name !== defaultClusterName || dataDir !== undefined;
}

function userKubeconfigs(): readonly string[] {
  const listed = (process.env.KUBECONFIG ?? '').split(delimiter).filter(Boolean);
  return listed.length > 0 ? listed : [join(homedir(), '.kube', 'config')];
}

/** As in kubectl, the first file with a current context chooses it, and the first file that defines a context wins. */
function findContext(files: readonly string[], wanted: string | undefined): RemoteCluster | undefined {
  const configs = files.map((file) => ({ file, config: loadKubeconfig(file) }));
  const name = wanted ?? configs.map(({ config }) => config?.['current-context']).find(Boolean);
  const found = configs.find(({ config }) => config?.contexts?.some((each) => String(each.name) === String(name)));
  return found && { by: 'kubeconfig', clusterName: String(name), kubeconfig: found.file };
}

/** As `findCluster`, for commands that need the files of a member. */
export function findLocalCluster({ name, dataDir }: ClusterChoice): LocalCluster {
  if (dataDir !== undefined) {
    const record = readMemberRecord(dataDir);
    if (record) return memberAt(dataDir, record.clusterName);
    throw new CodedError('no-member', `read ${dataDir}: it holds no member. Start one with: ./trireme server`);
  }
  const known = readSpec(name) ? undefined : readMemberRecord(dataDirectoryOf('server'))?.clusterName;
  // Without --name, the member on this machine is meant, whatever its cluster's name is.
  if (known !== undefined && (known === name || name === defaultClusterName))
    return memberAt(dataDirectoryOf('server'), known);
  return { by: 'up', clusterName: name, spec: requireSpec(name), adminKubeconfig: homeOf(name).adminKubeconfig };
}

function memberAt(dataDir: string, clusterName: string): LocalCluster {
  return { by: 'hand', clusterName, dataDir, adminKubeconfig: memberKubeconfig(dataDir) };
}
