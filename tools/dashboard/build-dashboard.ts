import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { build, type Metafile } from 'esbuild';

export interface BuiltDashboard {
  /** The absolute paths of the sources, for the licenses of libraries. */
  readonly inputs: readonly string[];
  /** The names of the files that the browser loads before it draws the first view. */
  readonly firstView: readonly string[];
}

const sources = join(import.meta.dirname, '../../apps/dashboard/src');
const entries = { script: 'main.tsx', style: 'styles/index.css', later: 'styles/later.css', icon: 'icon.svg' } as const;

/** Builds the web app into `directory`: `index.html`, and files with a hash in their names. Removes the files of other builds. */
export async function buildDashboard(directory: string): Promise<BuiltDashboard> {
  const { outputFiles, metafile } = await build({
    entryPoints: Object.values(entries).map((entry) => join(sources, entry)),
    outdir: directory,
    entryNames: '[name]-[hash]',
    chunkNames: '[name]-[hash]',
    loader: { '.svg': 'copy' },
    bundle: true,
    splitting: true,
    minify: true,
    format: 'esm',
    target: ['chrome123', 'firefox128', 'safari17.5'],
    legalComments: 'none',
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  const outputOf = (entry: string): string =>
    Object.keys(metafile.outputs).find((path) =>
      Object.keys(metafile.outputs[path]?.inputs ?? {}).some((input) => resolve(input) === join(sources, entry)),
    ) ?? '';
  const scripts = [...withImports(metafile, outputOf(entries.script))].map((path) => basename(path));
  const [style, icon] = [basename(outputOf(entries.style)), basename(outputOf(entries.icon))];
  const files = new Map<string, Uint8Array | string>(outputFiles.map((file) => [basename(file.path), file.contents]));
  // The page is written last, and each file atomically, because a host may be serving the directory.
  files.set('index.html', pageOf(scripts, style, basename(outputOf(entries.later)), icon));
  mkdirSync(directory, { recursive: true });
  for (const [name, contents] of files) {
    const unfinished = join(directory, `.${name}.${process.pid}`);
    writeFileSync(unfinished, contents);
    renameSync(unfinished, join(directory, name));
  }
  for (const name of readdirSync(directory))
    if (!files.has(name) && !name.startsWith('.')) rmSync(join(directory, name), { force: true });
  const inputs = Object.values(metafile.outputs).flatMap((output) => Object.keys(output.inputs));
  return { inputs: inputs.map((input) => resolve(input)), firstView: ['index.html', style, icon, ...scripts] };
}

/** The file first, then all that it imports statically. */
function withImports(metafile: Metafile, path: string, found = new Set<string>()): ReadonlySet<string> {
  found.add(path);
  for (const each of metafile.outputs[path]?.imports ?? [])
    if (each.kind === 'import-statement' && !found.has(each.path)) withImports(metafile, each.path, found);
  return found;
}

/** The host fills in the nonce, which lets the editor and the terminal add their styles. */
function pageOf([main, ...imported]: readonly string[], style: string, later: string, icon: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="csp-nonce" content="">
<meta name="later-styles" content="./${later}">
<title>Trireme</title>
<link rel="icon" href="./${icon}">
<link rel="stylesheet" href="./${style}">
${imported.map((name) => `<link rel="modulepreload" href="./${name}">\n`).join('')}<script type="module" src="./${main}"></script>
</head>
<body><noscript>The dashboard needs JavaScript.</noscript></body>
</html>
`;
}
