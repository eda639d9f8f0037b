import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { homeRoot } from '@trireme/adapter-supervisor';
import { isDirectory } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { noCluster } from '@trireme/target';
import type { ClusterSpec } from './cluster-spec.ts';

/** The paths of a cluster on this machine, below ${TRIREME_HOME:-~/.trireme}/NAME. */
export interface Home {
  readonly directory: string;
  /**
   * Locked by a command that changes the cluster. It lies beside the directory, so the lock can be held while the directory is removed.
   */
  readonly changeLock: string;
  readonly specFile: string;
  readonly adminKubeconfig: string;
  /** The administrator's certificate, as files for etcd clients. */
  readonly etcdClient: { readonly ca: string; readonly cert: string; readonly key: string };
  /** Lists the user's kubeconfigs into which `kubeconfig --merge` added the cluster. */
  readonly mergedFiles: string;
  readonly logs: string;
  /** Process tables of the supervisors, which `status` reads. */
  readonly run: string;
  readonly daemonTable: string;
  /** Locked while the keeper or its standby lives. */
  readonly keeperLock: string;
  readonly daemonLog: string;
  /** The ports of Services that the keeper has opened. */
  readonly localhostFile: string;
  /** The keeper's ports that lead to the kubelets in containers, by the name of the node. */
  readonly kubeletPortsFile: string;
  memberDirectory(ordinal: number): string;
  nodeDirectory(nodeName: string): string;
}

export function homeOf(name: string): Home {
  const directory = join(homeRoot(), name);
  const run = join(directory, 'run');
  const logs = join(directory, 'logs');
  return {
    directory,
    changeLock: join(homeRoot(), `.${name}.lock`),
    specFile: join(directory, 'cluster.json'),
    adminKubeconfig: join(directory, 'admin.kubeconfig'),
    etcdClient: {
      ca: join(directory, 'etcd', 'ca.crt'),
      cert: join(directory, 'etcd', 'admin.crt'),
      key: join(directory, 'etcd', 'admin.key'),
    },
    mergedFiles: join(directory, 'merged-kubeconfigs.json'),
    logs,
    run,
    daemonTable: join(run, 'up.json'),
    keeperLock: join(run, 'keeper.lock'),
    daemonLog: join(logs, 'up.log'),
    localhostFile: join(run, 'localhost.json'),
    kubeletPortsFile: join(run, 'kubelets.json'),
    memberDirectory: (ordinal) => join(directory, 'members', String(ordinal)),
    nodeDirectory: (nodeName) => join(directory, 'nodes', nodeName),
  };
}

/** Creates the directory that holds all clusters. Throws 'no-home' with the reason and the variable that names the directory. */
export function makeHomeRoot(): void {
  const root = homeRoot();
  try {
    makeDirectories(root);
    accessSync(root, constants.W_OK | constants.X_OK);
  } catch (cause) {
    const given = process.env.TRIREME_HOME ? 'TRIREME_HOME names this directory' : 'TRIREME_HOME is not set';
    throw new CodedError(
      'no-home',
      `store clusters in ${root}: ${reasonOf(cause)}. ${given}. Set it to a directory that you can write to`,
      { cause },
    );
  }
}

// Creates the directories one by one: Node's recursive mkdir never returns if a directory refuses new ones with ENOENT, as /proc does.
function makeDirectories(path: string): void {
  if (isDirectory(path)) return;
  makeDirectories(dirname(path));
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (cause) {
    // Another command may have created it in the meantime.
    if (!isDirectory(path)) throw cause;
  }
}

/** Names of the clusters that have a directory on this machine. */
export function clusterNames(): string[] {
  const root = homeRoot();
  if (!existsSync(root)) return [];
  return readdirSync(root).filter((name) => existsSync(homeOf(name).specFile));
}

export function readSpec(name: string): ClusterSpec | undefined {
  const { specFile } = homeOf(name);
  if (!existsSync(specFile)) return undefined;
  return JSON.parse(readFileSync(specFile, 'utf8')) as ClusterSpec;
}

/** The cluster's spec. Throws 'no-cluster' with the next step if there is none. */
export function requireSpec(name: string): ClusterSpec {
  const spec = readSpec(name);
  if (spec) return spec;
  throw noCluster(name, clusterNames());
}

function reasonOf(error: unknown): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return 'permission denied';
  if (code === 'EROFS') return 'the file system is read-only';
  if (code === 'ENOTDIR' || code === 'EEXIST') return 'a file is in the way';
  if (code === 'ENOENT') return 'a directory cannot be created there';
  return messageOf(error);
}
