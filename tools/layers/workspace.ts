import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { groups, type Layer, layers, type SourceFile, type WorkspacePackage } from './check.ts';

interface Manifest {
  readonly name: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly exports?: Readonly<Record<string, string>>;
  readonly sideEffects?: boolean;
  readonly trireme?: {
    readonly layer: string;
    readonly scope: string;
    readonly directories?: Readonly<Record<string, string>>;
  };
}

export interface Workspace {
  readonly packages: ReadonlyMap<string, WorkspacePackage>;
  readonly files: readonly SourceFile[];
  /** Pure directories, relative to the root. tsconfig.core.json must compile them without Node's types. */
  readonly pureDirectories: readonly string[];
  /** Directories in another layer inside a pure package. */
  readonly impureDirectories: readonly string[];
}

/** Reads all packages under packages/ and apps/ with their sources. Throws for a package without a layer. */
export function readWorkspace(root: string): Workspace {
  const packages = new Map<string, WorkspacePackage>();
  const files: SourceFile[] = [];
  const pureDirectories: string[] = [];
  const impureDirectories: string[] = [];
  for (const manifestPath of globSync('{packages/*,apps}/*/package.json', { cwd: root }).sort()) {
    const directory = dirname(manifestPath);
    const manifest = JSON.parse(readFileSync(join(root, manifestPath), 'utf8')) as Manifest;
    const owner = packageOf(manifest, basename(dirname(directory)));
    packages.set(owner.packageName, owner);
    if (isPure(owner.layer)) pureDirectories.push(`${directory}/src`);
    for (const [inside, layer] of owner.directories) {
      if (!existsSync(join(root, directory, inside))) continue;
      if (isPure(layer) !== isPure(owner.layer))
        (isPure(layer) ? pureDirectories : impureDirectories).push(`${directory}/${inside}`);
    }
    for (const path of globSync('{src,test,bin}/**/*.{ts,tsx}', { cwd: join(root, directory) })) {
      files.push({ owner, path, text: readFileSync(join(root, directory, path), 'utf8') });
    }
  }
  return { packages, files, pureDirectories, impureDirectories };
}

function packageOf(manifest: Manifest, group: string): WorkspacePackage {
  if (!groups.includes(group)) throw new Error(`${manifest.name}: add its group ${group} to the order in check.ts`);
  const { trireme } = manifest;
  if (!trireme) throw new Error(`${manifest.name}: package.json lacks "trireme": { "layer", "scope" }`);
  if (trireme.layer !== 'app' && manifest.sideEffects !== false) {
    throw new Error(
      `${manifest.name}: package.json lacks "sideEffects": false, without which every bundle carries all of it`,
    );
  }
  const directories = Object.entries(trireme.directories ?? {})
    .map(([directory, layer]) => [directory, layerNamed(layer, manifest.name)] as const)
    .sort(([a], [b]) => b.length - a.length);
  return {
    packageName: manifest.name,
    group,
    entryPoints: new Map(Object.entries(manifest.exports ?? {})),
    scope: trireme.scope,
    layer: layerNamed(trireme.layer, manifest.name),
    directories,
    dependencies: new Set([
      ...Object.keys(manifest.dependencies ?? {}),
      ...Object.keys(manifest.devDependencies ?? {}),
    ]),
  };
}

function layerNamed(name: string, packageName: string): Layer {
  const layer = layers.find((candidate) => candidate === name);
  if (!layer) throw new Error(`${packageName}: unknown layer "${name}" (${layers.join(', ')})`);
  return layer;
}

function isPure(layer: Layer): boolean {
  return layer === 'base' || layer === 'core';
}
