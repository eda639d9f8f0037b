import { lstatSync, rmdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { standardPaths, unpackedBusyboxPath } from '@trireme/adapter-containerd';
import { defaultConfigFile, installationPaths, type ServicePart } from '@trireme/adapter-installation';
import { removeDirectory } from '@trireme/adapter-node-os';
import { cacheDirectory, homeRoot } from '@trireme/adapter-supervisor';
import { linkTarget, namesIn } from '@trireme/adapter-system';
import type { Installation } from './find-installation.ts';

const dataRoot = '/var/lib/trireme';

const ownNames: Readonly<Record<ServicePart, RegExp>> = {
  server:
    /^(log|state|pki|logs|run|history|backups|restic-cache|rehearsal|restoring|upgrade|admin\.kubeconfig|(member|next-start|last-run|settings|address|backup-copy|backup-directory)\.json|before-[a-z]+-\d.*)$/,
  agent: /^nodes$/,
};

/** The entries of a part's data directory that belong to it. A directory that the user chose may have other files, too. */
export function ownEntries(part: ServicePart, dataDir: string, names: readonly string[]): readonly string[] {
  const isMarked = names.some((name) =>
    part === 'server' ? /^(member|next-start)\.json$/.test(name) : name === 'nodes',
  );
  const own = dataDir === join(dataRoot, part) ? names : names.filter((name) => isMarked && ownNames[part].test(name));
  return own.map((name) => join(dataDir, name));
}

/** The data of both parts, the configuration file and the manifests, as far as they exist. */
export function dataPaths(installation: Installation): readonly string[] {
  const ofParts = (['server', 'agent'] as const).flatMap((part) => {
    const { dataDir } = installation[part];
    return ownEntries(part, dataDir, namesIn(dataDir));
  });
  return [...ofParts, ...[dirname(defaultConfigFile)].filter(isPresent)];
}

/** The installed program and its caches. Clusters of `up` share the cache and busybox, so these stay while such a cluster exists. */
export function programPaths(): readonly string[] {
  const { directory, userCommand, serviceCommand } = installationPaths();
  const shared = hasOtherClusters() ? [] : [cacheDirectory(), dirname(unpackedBusyboxPath)];
  return [...shared, ...(linkTarget(userCommand) === serviceCommand ? [userCommand] : []), directory].filter(isPresent);
}

/** Refuses a path with a mount below it. */
export async function removePaths(paths: readonly string[]): Promise<void> {
  for (const path of paths) await removeDirectory(path);
}

export function removeEmptyParents({ server, agent }: Installation): void {
  const logs = ['pods', 'containers'].map((name) => join(agent.logDir, name));
  const { kubelet, state, cniBin } = standardPaths;
  // The removal of a directory would unmount it in the namespaces of the nodes of `up`.
  const mountPoints = hasOtherClusters() ? [] : [...logs, kubelet, state, cniBin, dirname(cniBin)];
  for (const directory of [server.dataDir, agent.dataDir, dataRoot, ...mountPoints, '/run/trireme', homeRoot()]) {
    try {
      rmdirSync(directory);
    } catch {
      // It is missing, or has files of others.
    }
  }
}

function hasOtherClusters(): boolean {
  return namesIn(homeRoot()).some((name) => !name.startsWith('.'));
}

function isPresent(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}
