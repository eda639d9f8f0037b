import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { relative } from 'node:path';
import type { Plugin } from 'esbuild';

/**
 * Emits each property of a JSON table as a string that is parsed on first use. JSON.parse takes a fraction of the memory and time of
 * large object literals.
 */
export const tables: Plugin = {
  name: 'tables',
  setup(build) {
    build.onLoad({ filter: /\.json$/ }, ({ path }) => {
      // Libraries require their tables, and esbuild's own loader serves that.
      if (path.includes('node_modules')) return undefined;
      const properties = Object.entries(JSON.parse(readFileSync(path, 'utf8')) as object).map(
        ([key, value], at) =>
          `get ${JSON.stringify(key)}() { return parsed[${at}] ??= JSON.parse(${JSON.stringify(JSON.stringify(value))}); }`,
      );
      return { contents: `const parsed = []; export default { ${properties.join(', ')} };`, loader: 'js' };
    });
  },
};

/**
 * Runs each module `NAME.inlined.ts` while bundling, and keeps only its exports, which must be JSON values. Such a module can read
 * files of the checkout that an installed program does not have.
 */
export const inlinedModules: Plugin = {
  name: 'inlined-modules',
  setup(build) {
    build.onLoad({ filter: /\.inlined\.ts$/ }, async ({ path }) => ({
      contents: Object.entries(await import(path))
        .map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`)
        .join('\n'),
    }));
  },
};

/**
 * An ES import of `node:http` evaluates all of its exports, including a WebSocket that loads an unused HTTP client of 8
 * MB. `require` does not; the bundle's banner must define it.
 */
export const leanHttp: Plugin = {
  name: 'lean-http',
  setup(build) {
    build.onResolve({ filter: /^node:http$/ }, ({ kind, path }) =>
      kind === 'import-statement' ? { path, namespace: 'lean-http', sideEffects: false } : undefined,
    );
    build.onLoad({ filter: /./, namespace: 'lean-http' }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};

/**
 * Evaluates large libraries when one of their exports is first used. Each takes about 1 MB of the heap, and many processes never
 * parse YAML or compile a user's regular expression.
 */
export const lazyLibraries: Plugin = {
  name: 'lazy-libraries',
  setup(build) {
    build.onResolve({ filter: /^(yaml|re2js|pako|protobufjs)$/ }, ({ kind, path, resolveDir }) =>
      kind === 'import-statement' && !resolveDir.includes('node_modules')
        ? {
            path: `${path} for ${relative('', resolveDir)}`,
            namespace: 'lazy',
            sideEffects: false,
            pluginData: { library: path, resolveDir },
          }
        : undefined,
    );
    build.onLoad({ filter: /./, namespace: 'lazy' }, ({ pluginData }) => {
      const { library, resolveDir } = pluginData as { readonly library: string; readonly resolveDir: string };
      const names = Object.keys(createRequire(`${resolveDir}/`)(library));
      const contents = `let library;
        for (const name of ${JSON.stringify(names)})
          Object.defineProperty(exports, name, { enumerable: true, get: () => (library ??= require('${library}'))[name] });`;
      return { contents, resolveDir };
    });
  },
};
