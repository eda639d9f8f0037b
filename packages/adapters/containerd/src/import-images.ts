import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pause } from '@trireme/adapter-node-os';
import { mustRun } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { syncImages } from './durable-images.ts';
import { localImages } from './image/busybox-images.ts';
import type { NodePaths } from './node-paths.ts';

/**
 * Imports an OCI archive into a running node, and waits until its CRI service has these images. Does nothing if the archive
 * was imported before and all images still exist. The name of an archive must identify its content.
 */
export async function importImages(
  paths: NodePaths,
  archive: string,
  names: readonly string[],
  limitMs = 10_000,
): Promise<void> {
  const missing = async (): Promise<readonly string[]> => {
    // The CRI service learns of an import by an event, and then sets this label.
    const managed = (await ctr(paths, 'images', 'list', '--quiet', 'labels."io.cri-containerd.image"==managed')).split(
      '\n',
    );
    return names.filter((name) => !managed.includes(name));
  };
  if ((await importedArchive(paths)) === basename(archive) && (await missing()).length === 0) return;
  await ctr(paths, 'images', 'import', archive);
  await syncImages(paths);
  const deadline = performance.now() + limitMs;
  for (let left = await missing(); left.length > 0; left = await missing()) {
    if (performance.now() > deadline) {
      throw new CodedError('import-failed', `import ${archive}: ${left.join(', ')} did not appear in the runtime`);
    }
    await pause(10);
  }
  await writeFile(markerOf(paths), basename(archive));
}

/**
 * Earlier releases stored the local images under official names, where they prevent the pull of the official images. Removes
 * these names, but not from an image that was pulled or loaded. Call it before `importImages`, which ends the search for good.
 */
export async function releaseOfficialNames(paths: NodePaths): Promise<void> {
  if (!(await importedArchive(paths)).startsWith('images-')) return;
  const official = Object.values(localImages).flat();
  for (const line of (await ctr(paths, 'images', 'list')).split('\n')) {
    const [name = '', , digest = ''] = line.split(/\s+/);
    if (official.includes(name) && (await isBuiltHere(paths, digest))) await ctr(paths, 'images', 'remove', name);
  }
}

async function isBuiltHere(paths: NodePaths, manifestDigest: string): Promise<boolean> {
  const read = async <T>(digest: string) => JSON.parse(await ctr(paths, 'content', 'get', digest)) as T;
  // An index of several platforms has no configuration.
  const { config } = await read<{ readonly config?: { readonly digest: string } }>(manifestDigest);
  if (!config) return false;
  const { history } = await read<{ readonly history?: readonly { readonly created_by?: string }[] }>(config.digest);
  return history?.length === 1 && history[0]?.created_by === 'trireme';
}

const markerOf = (paths: NodePaths): string => join(paths.containerdRoot, 'imported-images');

/** The file name of the last archive that was imported, or ''. */
const importedArchive = (paths: NodePaths): Promise<string> => readFile(markerOf(paths), 'utf8').catch(() => '');

function ctr(paths: NodePaths, ...args: readonly string[]): Promise<string> {
  return mustRun('ctr', ['--address', paths.socket, '--namespace', 'k8s.io', ...args]);
}
