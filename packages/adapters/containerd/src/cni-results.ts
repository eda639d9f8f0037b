import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { namesIfReadable } from '@trireme/adapter-system';
import type { NodePaths } from './node-paths.ts';

// CNI caches the result of each network of each sandbox in a file. All nodes of the host share these directories.
const resultDirectories = ['/var/lib/cni/results', '/var/lib/cni/cache/results'];

/** The files with the results of this node's sandboxes. */
export function cniResultFiles({ cniNetwork }: Pick<NodePaths, 'cniNetwork'>): readonly string[] {
  return resultDirectories.flatMap((directory) =>
    namesIfReadable(directory).flatMap((name) => (isOf(cniNetwork, name) ? [join(directory, name)] : [])),
  );
}

/** Removes the results of a node that is gone. */
export function removeCniResults({ cniNetwork }: NodePaths, sandboxes: readonly string[]): Promise<void> {
  // The loopback network has the same name for all nodes, so the sandbox identifies the result.
  return removeWhere(resultDirectories, (name) => isOf(cniNetwork, name) || sandboxes.some((id) => name.includes(id)));
}

/**
 * CNI does not sync its results, so a power cut can leave them empty. containerd can never remove a sandbox with such a result, but
 * it can remove one without a result.
 */
export function removeTornCniResults(
  { cniNetwork }: Pick<NodePaths, 'cniNetwork'>,
  directories = resultDirectories,
): Promise<void> {
  return removeWhere(
    directories,
    async (name, file) => (isOf(cniNetwork, name) || isOf('cni-loopback', name)) && !(await isJson(file)),
  );
}

function isOf(network: string, name: string): boolean {
  return name.startsWith(`${network}-`) && /^-[0-9a-f]{64}-/.test(name.slice(network.length));
}

function isJson(file: string): Promise<boolean> {
  return readFile(file, 'utf8')
    .then(JSON.parse)
    .then(
      () => true,
      () => false,
    );
}

async function removeWhere(
  directories: readonly string[],
  matches: (name: string, file: string) => boolean | Promise<boolean>,
): Promise<void> {
  for (const directory of directories)
    for (const name of await readdir(directory).catch(() => [])) {
      const file = join(directory, name);
      if (await matches(name, file)) await rm(file, { force: true });
    }
}
