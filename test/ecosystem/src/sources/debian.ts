import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { outputOf } from '../output-of.ts';
import { createRoot } from '../root-directory.ts';
import { Unavailable } from '../trial.ts';
import { cached } from './cached.ts';
import { download } from './download.ts';

interface DebianPackages {
  /** Like `bookworm`, `trixie` or `sid`. */
  readonly suite: string;
  readonly packages: readonly string[];
  /** Also unpack all that they depend on, down to the C library. The result can be the `base` of an image. */
  readonly dependencies?: boolean;
}

/** Unpacks packages into a root directory and returns it. Nothing is installed, and no script of a package runs. */
export function debianPackages({ suite, packages, dependencies = false }: DebianPackages): Promise<string> {
  return cached(`${packages[0]} of ${suite}`, [suite, packages, dependencies], async (root) => {
    const state = mkdtempSync(join(tmpdir(), 'trireme-apt-'));
    try {
      const archives = join(state, 'archives');
      const options = await aptOptions(state, suite);
      const apt = (...args: readonly string[]): Promise<string> =>
        download(`${packages.join(', ')} of Debian ${suite}`, 'apt-get', [...options, ...args], { cwd: archives });
      await apt('update');
      const fetch = dependencies ? ['install', '--download-only', '--no-install-recommends', '--yes'] : ['download'];
      await apt(...fetch, ...packages);
      createRoot(root);
      const unpack = 'set -o pipefail; dpkg-deb --fsys-tarfile "$1" | tar -x --keep-directory-symlink -C "$2"';
      for (const file of globSync(join(archives, '*.deb'))) await outputOf('bash', ['-c', unpack, 'bash', file, root]);
    } finally {
      rmSync(state, { recursive: true });
    }
  });
}

/** The URL of the mirror that this machine uses. */
export async function debianMirror(): Promise<string> {
  const targets = ['indextargets', '--format', '$(REPO_URI)', 'Created-By: Packages', 'Component: main'];
  const mirror = /^.*\/debian\/?$/m.exec(await download('a mirror of Debian', 'apt-get', targets))?.[0];
  if (!mirror) throw new Unavailable('needs a mirror of Debian: run apt-get update on a machine with Debian');
  return mirror;
}

/** Options for an apt that keeps all its state in one directory. */
async function aptOptions(state: string, suite: string): Promise<readonly string[]> {
  const mirror = await debianMirror();
  for (const directory of ['lists', 'archives']) mkdirSync(join(state, directory, 'partial'), { recursive: true });
  const keys = '/usr/share/keyrings/debian-archive-keyring.gpg';
  writeFileSync(join(state, 'sources.list'), `deb [signed-by=${keys}] ${mirror} ${suite} main\n`);
  writeFileSync(join(state, 'status'), '');
  return [
    `Dir::Etc::sourcelist=${state}/sources.list`,
    'Dir::Etc::sourceparts=-',
    `Dir::State::lists=${state}/lists`,
    `Dir::State::status=${state}/status`,
    `Dir::Cache=${state}`,
  ].flatMap((option) => ['-o', option]);
}
