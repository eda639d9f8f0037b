import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { bundledProgram } from '@trireme/programs';
import { build } from 'esbuild';
import type { Command, Workshop } from '../run/processes.ts';
import type { StoreProgram } from './store-cluster.ts';

const root = join(import.meta.dirname, '../../../..');

/** `trireme store serve`, bundled and started like the product. */
export function bundleStore(flags: readonly string[]): StoreProgram {
  return storeOf(bundleTrireme(flags));
}

export function storeOf({ program, args }: Command): StoreProgram {
  return { program, args: [...args, 'store', 'serve'] };
}

/** The product's command, with flags for Node. */
export function bundleTrireme(flags: readonly string[]): Command {
  const args = [process.execPath, ...flags, bundledProgram()];
  return { program: 'sh', args: [join(root, 'tools/launch.sh'), ...args] };
}

/** A member with the same flags that can also run load on its own `Kv`. */
export async function bundleDrivenMember(workshop: Workshop): Promise<StoreProgram> {
  // Inside the workspace, so that libraries with native code are found.
  const outfile = join(root, 'dist/bench', `member-${process.pid}.mjs`);
  workshop.alsoRemove(outfile);
  await mkdir(join(root, 'dist/bench'), { recursive: true });
  await build({
    entryPoints: [join(import.meta.dirname, 'member-process.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    external: ['classic-level', 'msgpackr-extract'],
    banner: {
      js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url);",
    },
    logLevel: 'warning',
  });
  return { program: process.execPath, args: [outfile], pipe: true };
}
