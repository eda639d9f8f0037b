import { rmdirSync } from 'node:fs';
import { cached } from './cached.ts';
import { download } from './download.ts';

/** Installs packages of conda-forge, like `traefik=3.7.1`, and returns the directory that has their `bin`. */
export function condaPackages(...packages: readonly string[]): Promise<string> {
  return cached(packages.join(' '), packages, (directory) => {
    // micromamba refuses a directory that it did not create.
    rmdirSync(directory);
    const args = ['create', '--yes', '--prefix', directory, '--override-channels', '--channel', 'conda-forge'];
    return download(`${packages.join(', ')} of conda-forge`, 'micromamba', [...args, ...packages]);
  });
}
