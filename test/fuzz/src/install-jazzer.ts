import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { debianPackages } from '@trireme/ecosystem';
import { installLocked, run } from '@trireme/programs';

export interface Jazzer {
  /** The command that starts a Node.js which can load the addon of Jazzer.js. */
  readonly node: readonly string[];
  readonly script: string;
}

/** Installs Jazzer.js in the user's cache. Its addon needs glibc 2.38, so Debian 12 gets the libraries of Debian 13 there too. */
export async function installJazzer(): Promise<Jazzer> {
  const packages = join(
    await installLocked('fuzzer', join(import.meta.dirname, '../jazzer')),
    'node_modules/@jazzer.js',
  );
  const script = join(packages, 'core/dist/cli.js');
  const { stderr } = await run(process.execPath, [join(packages, 'fuzzer/dist/addon.js')]);
  if (!/version `GLIBC/.test(stderr)) return { node: [process.execPath], script };
  const root = await debianPackages({ suite: 'trixie', packages: ['libstdc++6', 'libatomic1'], dependencies: true });
  const [loader = ''] = globSync(join(root, 'usr/lib/*-linux-gnu/ld-linux*'));
  return { node: [loader, '--library-path', dirname(loader), process.execPath], script };
}
