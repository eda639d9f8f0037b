import { dirname, relative, resolve, sep } from 'node:path';
import { type BuildOptions, build, type OnResolveResult, type OutputFile, type Plugin } from 'esbuild';
import { inlinedModules, lazyLibraries, leanHttp, tables } from './plugins.ts';

export interface BundledFile {
  /** Relative to the output directory. */
  readonly path: string;
  readonly contents: Uint8Array;
  /** The absolute paths of the source files that it contains. */
  readonly inputs: readonly string[];
}

/**
 * Bundles the entry as `trireme.mjs`, and each part that the app imports dynamically as a bundle of its own in `directory`.
 * A part is a file of the app, a package, or an entry point like `@trireme/agent/proxy`. Shared chunks would take less disk, but every process would load all that any process needs, which costs
 * memory and time.
 * A dynamically imported part must not import another one. Each would have its own copies of packages, so `instanceof`
 * would fail for errors of the other.
 * Files are listed after the files that they load, so writing them in this order never leaves one missing.
 */
export async function bundleProgram(
  entry: string,
  directory: string,
  settings: BuildOptions = forCheckout,
): Promise<readonly BundledFile[]> {
  const app = dirname(entry) + sep;
  const parts = new Map<string, string>();
  const partsApart = onLateImport(app, (file) => {
    const output = `${directory}/${bundleName(app, file)}`;
    parts.set(output, file);
    return { path: `./${output}.mjs`, external: true };
  });
  const main = await bundle({ trireme: entry }, partsApart, settings);
  const noneLater = onLateImport(app, (file, importer) => ({
    errors: [{ text: `${importer} loads ${file} late, and is loaded late itself. Import it statically` }],
  }));
  // All parts in one build, so that esbuild reads each source once.
  return [...(await bundle(Object.fromEntries([...parts].sort()), noneLater, settings)), ...main];
}

/** Contains the whole path, since files in two directories can have the same name. */
const bundleName = (app: string, part: string): string =>
  (part.startsWith(app) ? part.slice(app.length, -'.ts'.length) : part.slice('@trireme/'.length)).replaceAll(sep, '-');

/** Resolves dynamic imports of parts. */
function onLateImport(app: string, resolveFile: (file: string, importer: string) => OnResolveResult): Plugin {
  return {
    name: 'late-imports',
    setup(build) {
      build.onResolve({ filter: /^\.\.?\/.*\.ts$/ }, ({ kind, path, resolveDir, importer }) => {
        const file = resolve(resolveDir, path);
        return kind === 'dynamic-import' && file.startsWith(app) ? resolveFile(file, importer) : undefined;
      });
      build.onResolve({ filter: /^@trireme\// }, ({ kind, path, importer }) =>
        kind === 'dynamic-import' && importer.startsWith(app) ? resolveFile(path, importer) : undefined,
      );
    },
  };
}

/** Runs on the pinned Node, beside the installed packages. */
const forCheckout: BuildOptions = {
  target: 'node26',
  sourcemap: true,
  sourcesContent: false,
  // Packages with native code stay in node_modules.
  external: ['classic-level', 'msgpackr-extract'],
};

/** Bundles each source file by itself. The keys are the names of the results. */
async function bundle(
  sources: Readonly<Record<string, string>>,
  plugin: Plugin,
  settings: BuildOptions,
): Promise<readonly BundledFile[]> {
  const { outputFiles, metafile } = await build({
    ...settings,
    entryPoints: sources,
    // esbuild looks for a part that is a package from the working directory, which may be outside the checkout.
    nodePaths: [resolve(import.meta.dirname, '../../node_modules')],
    outdir: resolve(),
    outExtension: { '.js': '.mjs' },
    write: false,
    metafile: true,
    bundle: true,
    platform: 'node',
    format: 'esm',
    // V8 keeps the text of a program in memory. Names stay, and lines stay short, so that stacks can be read.
    minifyWhitespace: true,
    lineLimit: 160,
    plugins: [tables, inlinedModules, leanHttp, lazyLibraries, plugin, ...(settings.plugins ?? [])],
    // CommonJS libraries need these names, which ES modules lack.
    banner: {
      js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url); const __filename = import.meta.filename; const __dirname = import.meta.dirname;",
    },
    logLevel: 'warning',
  });
  return outputFiles.map((file) => {
    const path = relative(resolve(), file.path);
    const inputs = Object.keys(metafile.outputs[path]?.inputs ?? {}).map((input) => resolve(input));
    return { path, contents: path.endsWith('.mjs') ? asAscii(file) : file.contents, inputs };
  });
}

/**
 * V8 keeps a text with two bytes for each character if a single one needs them. esbuild escapes those in strings and names, but
 * not in regular expressions and comments.
 */
function asAscii({ text, contents }: OutputFile): Uint8Array {
  if (text.length === contents.length) return contents;
  return Buffer.from(
    text.replaceAll(/[\u0080-\uffff]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}
