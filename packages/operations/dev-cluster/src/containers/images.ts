import { hash } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { releaseFiles } from '@trireme/adapter-installation';
import { cacheDirectory, programRoot, thisVersion } from '@trireme/adapter-supervisor';
import { createProgress, type Progress } from '@trireme/adapter-terminal';
import { CodedError, hourMs, messageOf } from '@trireme/base';
import { askEngine, type Engine } from './engine.ts';
import { type FoundEngine, findEngine } from './find-engine.ts';
import { nodeJsImage, nodeRecipe, registryRecipe } from './recipes.ts';

interface Image {
  readonly role: 'node' | 'registry';
  readonly recipe: string;
  /** Changes with the files. */
  readonly version: string;
  /** For each path in the build's context, the file to copy. */
  files(): readonly (readonly [string, string])[];
}

/** Builds the image for nodes of this program unless the engine has it, and returns its name. */
export function ensureNodeImage({ engine, arch }: FoundEngine, progress: Progress): Promise<string> {
  const isBundled = process.execPath.startsWith(realpathSync(programRoot()) + sep);
  const own = { platform: process.platform, arch: process.arch, version: process.versions.node, isBundled };
  const nodeJsFrom = nodeJsImage(own, arch);
  const files = () => [
    ...[...releaseFiles(programRoot(), { isPortable: true })]
      .filter(([path]) => path !== 'kubectl.zip')
      .map(([path, source]) => [join('program', path), source] as const),
    ...(nodeJsFrom ? [] : [['node', process.execPath] as const]),
  ];
  const version = `${thisVersion()} ${own.version}`;
  return ensureImage(engine, { role: 'node', recipe: nodeRecipe(nodeJsFrom), version, files }, progress);
}

export function ensureRegistryImage(engine: Engine, progress: Progress): Promise<string> {
  return ensureImage(engine, { role: 'registry', recipe: registryRecipe, version: '', files: () => [] }, progress);
}

/** The command `node image`. */
export async function printNodeImage(program: Engine['program'] | undefined): Promise<void> {
  process.stdout.write(`${await ensureNodeImage(await findEngine(program), createProgress())}\n`);
}

async function ensureImage(engine: Engine, { role, recipe, version, files }: Image, progress: Progress) {
  // No registry outside the machine can serve an image under this name.
  const name = `localhost/trireme-${role}:${hash('sha256', recipe + version).slice(0, 12)}`;
  if (await askEngine(engine, ['images', '--quiet', name])) return name;
  await mkdir(cacheDirectory(), { recursive: true, mode: 0o700 });
  const context = await mkdtemp(join(cacheDirectory(), 'build-'));
  try {
    await progress.stage(`build the ${role} image, once for each version`, async () => {
      for (const [path, source] of files()) await cp(source, join(context, path), { dereference: true });
      await writeFile(join(context, 'Dockerfile'), recipe);
      await askEngine(
        engine,
        ['build', '--force-rm', '--label', `dev.trireme.image=${role}`, '--tag', name, context],
        hourMs,
      );
    });
    return name;
  } catch (cause) {
    const next = `The engine must reach Docker Hub and Debian's packages once. Without them, use ${role === 'node' ? '--runtime simulated' : '--registry=false'}`;
    throw new CodedError('no-image', `build the ${role} image: ${messageOf(cause)}\n${next}`, { cause });
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}
