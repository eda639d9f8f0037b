import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createProgress } from '@trireme/adapter-terminal';
import { CodedError, fullImageName, messageOf, withDefaultTag } from '@trireme/base';
import type { ClusterOptions } from '../options/index.ts';
import { imageNames, openArchive } from './image-archive.ts';
import { chooseNodes } from './load-targets.ts';

type Ask = (...args: readonly string[]) => Promise<{ readonly stdout: string }>;

/** How each engine writes an image to an archive. */
const engines = {
  docker: (ask: Ask, image: string, file: string) => ask('save', '--output', file, image),
  podman: saveFromPodman,
};

export interface LoadOptions extends ClusterOptions {
  /** Empty: all nodes. */
  readonly node: readonly string[];
}

/** Loads the images of all archives, and those of Docker or Podman, on the nodes, and prints the names that pods can use. */
export async function runLoad(sources: readonly string[], options: LoadOptions): Promise<void> {
  const cluster = options.target();
  const { name: clusterName } = cluster;
  const nodes = await chooseNodes(cluster, options.node, 'load images');
  const progress = createProgress();
  const saved: string[] = [];
  const archiveOf = async (source: string): Promise<string> => {
    if (statSync(source, { throwIfNoEntry: false })?.isDirectory() === false) return source;
    // Not /tmp, which is often in memory.
    const directory = await mkdtemp(join(process.env.TMPDIR || '/var/tmp', 'trireme-load-'));
    saved.push(directory);
    const file = join(directory, 'image.tar');
    await progress.stage(`save ${source}`, () =>
      saveLocalImage(withDefaultTag(source) ?? source, file, cluster.keeper?.driver),
    );
    return file;
  };
  const archives: { readonly source: string; readonly file: string; readonly names: readonly string[] }[] = [];
  try {
    // Reads all archives before it loads the first, so that a wrong file is refused before anything changes.
    for (const source of sources) {
      const file = await archiveOf(source);
      archives.push({ source, file, names: await imageNames(file) });
    }
    if (nodes.length === 0)
      progress.line(`The nodes of ${clusterName} are simulated and start any image, so there is nothing to load.`);
    for (const { source, file, names } of archives)
      for (const node of nodes)
        await progress.stage(`load ${source} on ${node.name}`, async () => node.load(await openArchive(file), names));
  } finally {
    for (const directory of saved) await rm(directory, { recursive: true, force: true });
  }
  const loaded = archives.flatMap(({ names }) => names);
  process.stdout.write(`${loaded.join('\n')}\n`);
  if (loaded.some((name) => name.endsWith(':latest')))
    progress.line('Pods pull images with the tag latest all the same, unless they say imagePullPolicy: IfNotPresent.');
}

/** Writes an image of this machine's Docker or Podman to an archive. `image` has a tag, or Docker would save all its tags. */
async function saveLocalImage(image: string, file: string, first: keyof typeof engines = 'docker'): Promise<void> {
  const answers: string[] = [];
  for (const program of new Set([first, 'docker', 'podman'] as const)) {
    const ask: Ask = (...args) => promisify(execFile)(program, args);
    try {
      // The package podman-docker installs Podman under Docker's name.
      if (program === 'docker' && /podman/i.test((await ask('--version')).stdout)) continue;
      await engines[program](ask, image, file);
      return;
    } catch (error) {
      const said = (error as { stderr?: string }).stderr?.trim().split('\n').at(-1) || messageOf(error);
      answers.push(isMissing(error) ? `${program} is not installed` : `${program} says: ${said}`);
    }
  }
  const user = process.env.SUDO_USER;
  const hint = user ? `. Root does not see the images of ${user}'s Podman: give an archive of podman save` : '';
  throw new CodedError('no-image', `find the image ${image}: no file has this name; ${answers.join('; ')}${hint}`);
}

/** Podman names the image `shop:1` as `localhost/shop:1`, which pods do not find by the name that the user gave. */
async function saveFromPodman(ask: Ask, image: string, file: string): Promise<void> {
  const name = fullImageName(image);
  // The client of a Podman in a virtual machine cannot push to a file, so the image gets the name for a moment.
  const isRemote = (await ask('info', '--format', '{{.Host.ServiceIsRemote}}')).stdout.trim() === 'true';
  if (!isRemote) return void (await ask('push', '--quiet', image, `docker-archive:${file}:${name}`));
  const idOf = async (text: string) => (await ask('image', 'inspect', '--format', '{{.Id}}', text)).stdout.trim();
  const [id, formerId] = await Promise.all([idOf(image), idOf(name).catch(() => undefined)]);
  await ask('tag', id, name);
  try {
    await ask('save', '--quiet', '--output', file, name);
  } finally {
    await (formerId ? ask('tag', formerId, name) : ask('untag', id, name));
  }
}

function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}
