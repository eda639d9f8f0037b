import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import {
  type AdminAccess,
  accessTo,
  changeKubeconfig,
  type EntryNames,
  loadKubeconfig,
  withCluster,
  withoutCluster,
} from '@trireme/adapter-credentials';
import { writeFileAtomically } from '@trireme/adapter-system';
import { defaultClusterName } from '@trireme/target';
import type { Home } from './home.ts';

/** The user's own kubeconfig: the first file in KUBECONFIG other than the cluster's own, otherwise kubectl's default file. */
export function userKubeconfig(ownFile: string): string {
  const given = (process.env.KUBECONFIG ?? '').split(delimiter).filter((path) => path !== '');
  return given.map((path) => resolve(path)).find((path) => path !== ownFile) ?? join(homedir(), '.kube', 'config');
}

/** 'trireme' for the default cluster, 'trireme-shop' for the cluster 'shop'. */
export function mergedNames(clusterName: string): EntryNames {
  const name = clusterName === defaultClusterName ? defaultClusterName : `${defaultClusterName}-${clusterName}`;
  return { cluster: name, user: name, context: name };
}

/**
 * Adds the cluster to the user's file and makes it the current context, as kind and k3d do. Returns the previous current context.
 */
export async function mergeKubeconfig(file: string, names: EntryNames, access: AdminAccess): Promise<string> {
  let before = '';
  await changeKubeconfig(file, (config) => {
    before = config['current-context'] ?? '';
    return { ...withCluster(config, names, access), 'current-context': names.context };
  });
  return before;
}

/** Records the file, so that `down --purge` can remove the cluster from it. */
export function rememberMerged(home: Home, file: string): void {
  const files = new Set([...mergedFiles(home), file]);
  writeFileAtomically(home.mergedFiles, `${JSON.stringify([...files], null, 2)}\n`, 0o600);
}

/** Updates the credentials in all files that still have the cluster. */
export async function refreshMerged(home: Home, clusterName: string, access: AdminAccess): Promise<void> {
  const names = mergedNames(clusterName);
  await changeMerged(home, names, (config) => withCluster(config, names, access));
}

/** Removes the cluster from all files that it was merged into. */
export async function removeMerged(home: Home, clusterName: string): Promise<void> {
  const names = mergedNames(clusterName);
  await changeMerged(home, names, (config) => withoutCluster(config, names));
}

async function changeMerged(
  home: Home,
  names: EntryNames,
  change: Parameters<typeof changeKubeconfig>[1],
): Promise<void> {
  const ca = existsSync(home.etcdClient.ca) ? readFileSync(home.etcdClient.ca, 'utf8') : undefined;
  for (const file of mergedFiles(home)) {
    // The CA tells whether the entry is still this cluster: the user may have replaced it with another of the same name.
    const found = accessTo(loadKubeconfig(file) ?? {}, names.cluster);
    if (found && found.ca === ca) await changeKubeconfig(file, change);
  }
}

function mergedFiles({ mergedFiles: list }: Home): readonly string[] {
  return existsSync(list) ? (JSON.parse(readFileSync(list, 'utf8')) as readonly string[]) : [];
}
