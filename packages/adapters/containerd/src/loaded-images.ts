import type { Readable } from 'node:stream';
import type { ContainerRuntime } from '@trireme/ports';
import { importArchive, runCtr } from './import-archive.ts';
import type { NodePaths } from './node-paths.ts';

/** An image that came from an archive, so the node cannot pull it again. */
export interface LoadedImage {
  readonly name: string;
  /** Of its manifest: 'sha256:...'. */
  readonly digest: string;
  /** As containerd prints it: '2.3 MiB'. */
  readonly size: string;
}

const pinnedLabel = 'io.cri-containerd.pinned=pinned';

/** Imports an archive, and pins its images: the kubelet does not remove them, even from a full disk. */
export async function loadImages(paths: NodePaths, archive: Readable, names: readonly string[]): Promise<void> {
  await importArchive(paths, archive, names);
  for (const name of names) await runCtr(paths, 'load images', ['images', 'label', name, pinnedLabel]);
}

/**
 * The same runtime, in which all images from archives are pinned. The label is not enough: containerd 1.6.20 ignores it, and
 * earlier releases and `ctr images import` do not set it.
 */
export function withLoadedImagesPinned(runtime: ContainerRuntime): ContainerRuntime {
  return {
    ...runtime,
    listImages: async () =>
      (await runtime.listImages()).map((image) =>
        image.repoTags.some((tag) => !wasPulled(tag, image.repoDigests)) ? { ...image, pinned: true } : image,
      ),
  };
}

/** A pull gives an image a second name, REPOSITORY@DIGEST. An import does not. `others`: the names of the same image. */
function wasPulled(name: string, others: readonly string[]): boolean {
  const repository = name.replace(/(:[^:/@]+)?(@.*)?$/, '');
  return others.some((other) => other.startsWith(`${repository}@`));
}

export async function listLoadedImages(paths: NodePaths): Promise<readonly LoadedImage[]> {
  return loadedAmong(parseImageList(await runCtr(paths, 'list images', ['images', 'list'])));
}

/** Removes loaded images by their full names, and frees their space unless they have another name. Skips other names. */
export async function removeLoadedImages(paths: NodePaths, names: readonly string[]): Promise<void> {
  const removed = namesToRemove(parseImageList(await runCtr(paths, 'remove images', ['images', 'list'])), names);
  if (removed.length > 0) await runCtr(paths, 'remove images', ['images', 'remove', '--sync', ...removed]);
}

interface ListedImage extends LoadedImage {
  readonly isPinned: boolean;
}

/** Reads the table of `ctr images list`, which has a line for each name. */
export function parseImageList(table: string): readonly ListedImage[] {
  return table.split('\n').flatMap((line) => {
    const [, name, digest = '', size = ''] = /^(\S+) +\S+ +(sha\d+:\w+) +(\S+(?: \w*B\b)?)/.exec(line) ?? [];
    return name ? [{ name, digest, size, isPinned: line.includes(pinnedLabel) }] : [];
  });
}

/** The CRI service names each image also by its id. */
const isId = (name: string): boolean => name.startsWith('sha256:');

const namesOf = (all: readonly ListedImage[], digest: string): readonly string[] =>
  all.filter((image) => image.digest === digest).map(({ name }) => name);

/** Leaves out the images that a node builds itself. */
export function loadedAmong(all: readonly ListedImage[]): readonly LoadedImage[] {
  return all
    .filter(({ name }) => !isId(name) && !name.startsWith('trireme.local/'))
    .filter(({ name, digest, isPinned }) => isPinned || !wasPulled(name, namesOf(all, digest)))
    .map(({ name, digest, size }) => ({ name, digest, size }));
}

export function namesToRemove(all: readonly ListedImage[], wanted: readonly string[]): readonly string[] {
  const removed = loadedAmong(all).filter(({ name }) => wanted.includes(name));
  const names = removed.map(({ name }) => name);
  const ids = removed.flatMap(({ digest }) => {
    const others = namesOf(all, digest).filter((name) => !names.includes(name));
    return others.every(isId) ? others : [];
  });
  return [...new Set([...names, ...ids])];
}
