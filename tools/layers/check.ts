import { builtinModules } from 'node:module';

/** All layers, lowest first. `mayImport` lists what each may import. */
export const layers = ['base', 'core', 'host', 'adapter', 'testkit', 'app'] as const;
export type Layer = (typeof layers)[number];

const mayImport: Readonly<Record<Layer, readonly Layer[]>> = {
  base: ['base'],
  core: ['base', 'core'],
  host: ['base', 'core', 'host'],
  adapter: ['base', 'core', 'host', 'adapter'],
  testkit: ['base', 'core', 'host', 'testkit'],
  app: ['base', 'core', 'host', 'adapter', 'testkit', 'app'],
};

/** The scopes that each scope may import. The cluster's parts use the store only through ports and the API. */
const scopesSeen: Readonly<Record<string, readonly string[]>> = {
  shared: ['shared'],
  api: ['shared', 'api'],
  server: ['shared', 'api', 'server'],
  store: ['shared', 'store'],
  cluster: ['shared', 'api', 'cluster'],
};

/** The directories in `packages/`, lowest first, and `apps/`. A package imports from its own group and from lower ones. */
export const groups: readonly string[] = [
  'foundation',
  'protocols',
  'testing',
  'api',
  'observability',
  'network',
  'adapters',
  'storage',
  'control-plane',
  'node',
  'diagnostics',
  'sdk',
  'operations',
  'apps',
];

export interface WorkspacePackage {
  /** '@trireme/store' */
  readonly packageName: string;
  readonly group: string;
  readonly scope: string;
  readonly layer: Layer;
  /** Layers of directories inside ('src/raft': 'core'), longest prefix first. */
  readonly directories: readonly (readonly [directory: string, layer: Layer])[];
  readonly dependencies: ReadonlySet<string>;
  /** The file of each entry point: './host' to './src/host/index.ts'. */
  readonly entryPoints: ReadonlyMap<string, string>;
}

export interface SourceFile {
  readonly owner: WorkspacePackage;
  /** Relative to the package: 'src/raft/step.ts'. */
  readonly path: string;
  readonly text: string;
}

export interface Violation {
  readonly file: string;
  readonly imported: string;
  readonly rule: string;
}

/** Third-party packages without I/O, which pure layers may use. */
const pureLibraries = new Set(['yaml', 'dns-packet', 'pako', '@noble/hashes', 're2js', 'jose', 'diff']);
/**
 * The root declares these for all tests, as it does vitest. The cluster imports most packages, so as their dependency it would make
 * each of them depend on all others in nx's graph.
 */
const testTools = new Set(['@trireme/cluster', '@trireme/why']);
const nodeModules = new Set([...builtinModules, ...builtinModules.map((name) => `node:${name}`)]);
const importPattern =
  /(?:^|[\s;])(?:import|export)\s(?:[^'"`;]*?\sfrom\s)?['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]\s*\)/g;

function layerOf(owner: WorkspacePackage, path: string): Layer {
  return owner.directories.find(([directory]) => path.startsWith(`${directory}/`))?.[1] ?? owner.layer;
}

export function isTest(path: string): boolean {
  return /\.test\.ts$|^test\/|\/testing\/|\/testdata\//.test(path);
}

/** The imports of `file` that its layer or scope forbids. Tests may import anything that their package declares. */
export function check(file: SourceFile, packages: ReadonlyMap<string, WorkspacePackage>): Violation[] {
  const violations: Violation[] = [];
  const layer = layerOf(file.owner, file.path);
  const forbid = (imported: string, rule: string): void => {
    violations.push({ file: `${file.owner.packageName}/${file.path}`, imported, rule });
  };
  for (const imported of importsOf(file.text)) {
    if (imported.startsWith('.')) checkInside(file, layer, imported, forbid);
    else if (imported.startsWith('@trireme/')) checkPackage(file, layer, imported, packages, forbid);
    else if (!isTest(file.path)) checkForeign(file, layer, imported, forbid);
  }
  return violations;
}

export function importsOf(text: string): string[] {
  const code = text.replaceAll(/^\s*(?:\*|\/\*\*|\/\/).*$/gm, '');
  return [...code.matchAll(importPattern)].map((match) => match[1] ?? match[2] ?? '');
}

type Forbid = (imported: string, rule: string) => void;

function checkInside(file: SourceFile, layer: Layer, imported: string, forbid: Forbid): void {
  if (isTest(file.path)) return;
  const target = resolve(file.path, imported);
  if (target.startsWith('../')) {
    forbid(imported, 'reaches into another package by path: import its name');
    return;
  }
  const below = layerOf(file.owner, target);
  if (!mayImport[layer].includes(below)) forbid(imported, `a ${layer} directory may not import a ${below} directory`);
}

function checkPackage(
  file: SourceFile,
  layer: Layer,
  imported: string,
  packages: ReadonlyMap<string, WorkspacePackage>,
  forbid: Forbid,
): void {
  const name = imported.split('/').slice(0, 2).join('/');
  const target = packages.get(name);
  if (!target) {
    forbid(imported, 'is not a package of this workspace');
    return;
  }
  const isTestTool = isTest(file.path) && testTools.has(name);
  if (name !== file.owner.packageName && !file.owner.dependencies.has(name) && !isTestTool) {
    forbid(imported, 'is not declared in the dependencies of package.json');
  }
  if (isTest(file.path)) return;
  const below = layerOf(target, target.entryPoints.get(`.${imported.slice(name.length)}`)?.slice(2) ?? '');
  if (!mayImport[layer].includes(below)) forbid(imported, `layer ${layer} may not import layer ${below}`);
  if (groups.indexOf(target.group) > groups.indexOf(file.owner.group))
    forbid(imported, `group ${file.owner.group} may not import the higher group ${target.group}`);
  if (name === '@trireme/dev-cluster' && layer !== 'app')
    forbid(imported, 'only the app may import the clusters of up: take a Target of @trireme/target');
  const seen = scopesSeen[file.owner.scope];
  if (seen && !seen.includes(target.scope))
    forbid(imported, `scope ${file.owner.scope} may not see scope ${target.scope}`);
}

function checkForeign(file: SourceFile, layer: Layer, imported: string, forbid: Forbid): void {
  const isNode = nodeModules.has(imported) || imported.startsWith('node:');
  const pure = layer === 'base' || layer === 'core' || layer === 'host';
  if (isNode) {
    if (pure) forbid(imported, `layer ${layer} does no I/O: take a port`);
    return;
  }
  const name = imported.startsWith('@')
    ? imported.split('/').slice(0, 2).join('/')
    : (imported.split('/')[0] ?? imported);
  if (!file.owner.dependencies.has(name)) forbid(imported, 'is not declared in the dependencies of package.json');
  if ((layer === 'base' || layer === 'core') && !pureLibraries.has(name)) {
    forbid(imported, `layer ${layer} may use only libraries known to be pure (${[...pureLibraries].join(', ')})`);
  }
}

/** Resolves a relative import to a path in the same package. */
export function resolve(from: string, relative: string): string {
  const parts = from.split('/').slice(0, -1);
  for (const part of relative.split('/')) {
    if (part === '.') continue;
    if (part === '..' && parts.length > 0 && parts.at(-1) !== '..') parts.pop();
    else parts.push(part);
  }
  return parts.join('/');
}
